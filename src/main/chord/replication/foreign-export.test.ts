/** The final call to a foreign node, with scripted replies. */
import { expect, test } from 'vitest'
import type { Id } from '../../../shared/ring/ids'
import { SimClock } from '../../sim/clock'
import { ChordError } from '../errors'
import type { GivenRange } from '../messages'
import { ForeignExport } from './foreign-export'

const RECIPIENT = { id: '60', life: 'a1', address: 'recipient' }
const ARC = { start: '20', end: '40' }
type Answer = 'taken' | 'refused' | 'timeout'
/** Where the recipient's range starts at each query, and how it then answers the final call. */
type Turn = readonly [Id | 'silent' | 'dead' | 'restarted', Answer?]

async function give(...turns: Turn[]) {
  const [clock, calls] = [new SimClock(), [] as string[]]
  let turn: Turn = ['silent']
  const peers = {
    callUntilDead: () => {
      turn = turns.shift() ?? ['silent']
      const place = { life: turn[0] === 'restarted' ? 'b2' : 'a1', servedFrom: turn[0], predecessor: { id: '50' } }
      return Promise.resolve(turn[0] === 'silent' || turn[0] === 'dead' ? null : place)
    },
    call: (_: Id, __: string, { range }: { range: GivenRange }) => {
      calls.push(`${range.start}-${range.end}`)
      return turn[1] === 'taken' ? Promise.resolve({}) : Promise.reject(new ChordError(turn[1] ?? 'internal', ''))
    },
    isDead: () => turn[0] === 'dead',
    learn: () => {}
  }
  const handover = new ForeignExport({ peers, clock, replica: { incarnation: { id: '80' } } } as never)
  let outcome = 'waits'
  void handover.give(RECIPIENT, ARC, () => true).then((isGiven) => (outcome = isGiven ? 'given' : 'stays'))
  await clock.run(60_000)
  return { handover, outcome, calls: calls.join(' ') }
}

test.each<[string, Turn[], string, string]>([
  ['takes it', [['40', 'taken']], 'given', '20-40'],
  ['refuses it', [['50', 'refused']], 'stays', '20-40'],
  ['stops answering', [['40', 'timeout']], 'waits', '20-40'],
  ['does not answer, and then takes it', [['40', 'timeout'], ['silent'], ['40', 'taken']], 'given', '20-40 20-40'],
  ['takes it, and the answer is lost', [['40', 'timeout'], ['20']], 'given', '20-40'],
  ['dies', [['40', 'timeout'], ['dead']], 'stays', '20-40'],
  ['has restarted without the records', [['restarted']], 'stays', ''],
  ['has taken over part of it itself', [['30', 'taken']], 'given', '20-30']
])('handing a range to a foreign node that %s', async (_, turns, outcome, calls) => {
  expect(await give(...turns)).toMatchObject({ outcome, calls })
})

test('a range that a foreign node refused goes to its predecessor, unless it is its own range', async () => {
  const { handover } = await give(['50', 'refused'])
  const recipients = ['40', '50', '58', '70', '80'].map((end) => handover.recipientOf(end, RECIPIENT.id, () => true))
  expect(['40', '50'].map((end) => handover.refuserOf(end))).toEqual([RECIPIENT.id, undefined])
  expect(recipients).toEqual(['50', '50', '60', '60', '60'])
  expect(handover.recipientOf('40', RECIPIENT.id, () => false)).toBe('60')
})
