import { expect, test } from 'vitest'
import { keepsMajorities } from './fault-budget'
import type { World } from './world'

const slotOf = (id: string, epoch: number, successor: string, ...silent: string[]) => ({
  id,
  node: {
    life: id,
    epochAt: () => epoch,
    beliefs: () => ({ predecessor: id, successors: [successor] }),
    silentPeers: silent.map((peer) => ({ id: peer }))
  }
})

function worldOf(holders: readonly string[], slots: readonly ReturnType<typeof slotOf>[]): World {
  const view = { end: '40', epoch: 4, members: holders.map((id) => ({ id, life: id })) }
  return { profile: { withinGuarantee: true }, slots, views: { current: [view] } } as unknown as World
}

test.each([
  ['may crash if another node knows their view', slotOf('c0', 4, '80'), true],
  ['may crash if another node points to the other holder', slotOf('c0', 2, '40'), true],
  ['may not crash if it alone knows of the other holder', slotOf('c0', 2, '80'), false]
])('within the guarantee, one of two holders %s', (_, other, mayCrash) => {
  const world = worldOf(['40', '80'], [slotOf('40', 4, '80'), slotOf('80', 4, 'c0'), other])
  expect(keepsMajorities(world, 'crash', ['80'])).toBe(mayCrash)
})

const suspecting = slotOf('80', 0, 'c0', '40')
const unaware = slotOf('c0', 0, '80')

test.each([
  ['may not stop if it alone has found the holder silent', suspecting, unaware, []],
  ['may not stop if the other node has only found a third one silent', suspecting, slotOf('c0', 0, '80', 'e0'), []],
  ['may only leave if it alone knows the view, which it passes on', slotOf('80', 4, 'c0'), unaware, ['leave']],
  ['may stop if another node has found the holder silent', suspecting, slotOf('c0', 0, '80', '40'), ['crash', 'leave']],
  ['may stop if another node points to the holder', suspecting, slotOf('c0', 0, '40'), ['crash', 'leave']],
  ['may stop if another node knows the view', suspecting, slotOf('c0', 4, '80'), ['crash', 'leave']]
])('within the guarantee, the successor of a sole holder %s', (_, successor, other, allowed) => {
  const world = worldOf(['40'], [slotOf('40', 4, '80'), successor, other])
  expect((['crash', 'leave'] as const).filter((how) => keepsMajorities(world, how, ['80']))).toEqual(allowed)
})

test('within the guarantee, a sole holder may leave but not crash', () => {
  const world = worldOf(['40'], [slotOf('40', 4, '80'), slotOf('80', 4, '40')])
  expect([keepsMajorities(world, 'leave', ['40']), keepsMajorities(world, 'crash', ['40'])]).toEqual([true, false])
})
