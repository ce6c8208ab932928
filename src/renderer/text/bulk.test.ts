import { describe, expect, it } from 'vitest'
import type { NodeState } from '../../shared/model'
import { canDo, consequences, type ManyAct } from './bulk'
import { nodeView } from '../test/node-view'

const node = (id: string, state: NodeState = 'running') => nodeView(id, { state })

const NODES = ['10', '20', '30', '40', '50'].map((id) => node(id))
const say = (act: ManyAct, ids: string[], onlyCopies: number | null, listLength = 3) =>
  consequences({ act, nodes: NODES, chosen: NODES.filter(({ id }) => ids.includes(id)), onlyCopies, listLength })

describe('what a bulk act will do', () => {
  it('counts lost keys, the longest row and who is left', () => {
    expect(say('crash', ['10', '20'], 7)).toEqual([
      '7 keys have their only copies there and are lost.',
      '2 stand in a row; a successor list of 3 bears 2.',
      '3 live nodes are left.'
    ])
    expect(say('crash', ['10', '20', '30'], 1)[0]).toBe('1 key has its only copy there and is lost.')
    expect(say('crash', ['10', '30'], 0)).toEqual([
      'No key is lost: others hold copies of all of them.',
      '3 live nodes are left.'
    ])
  })

  it('warns where a row is longer than a list bears, and where nobody is left', () => {
    expect(say('crash', ['50', '10', '20'], 0)[1]).toContain('3 stand in a row')
    expect(say('crash', ['50', '10', '20'], 0)[1]).toContain('may fall apart')
    expect(
      say(
        'crash',
        NODES.map(({ id }) => id),
        9
      ).at(-1)
    ).toBe('No node is left: the ring is gone.')
    expect(
      say(
        'leave',
        NODES.map(({ id }) => id),
        9
      )[0]
    ).toContain('lost with the last one')
  })

  it('says who is on which side of a cut', () => {
    expect(say('cut', ['10', '20'], 0)[0]).toContain('the 3 other live nodes, either way')
    expect(
      say(
        'cut',
        NODES.map(({ id }) => id),
        0
      )[0]
    ).toContain('no other side')
  })

  it('does not name a number that it does not know', () => {
    expect(say('hang', ['10', '30'], null)[1]).toBe('Keys that only they hold are out of reach until they wake.')
  })
})

describe('who an act is for', () => {
  it('follows from the state', () => {
    const fit = (act: ManyAct) =>
      (['starting', 'joining', 'running', 'leaving', 'hung', 'crashed', 'left', 'failed'] as const).filter((state) =>
        canDo(act, node('10', state))
      )
    expect(fit('crash')).toEqual(['starting', 'joining', 'running', 'leaving', 'hung'])
    expect(fit('cut')).toEqual(['joining', 'running', 'leaving'])
    expect(fit('hang')).toEqual(['running'])
    expect(fit('leave')).toEqual(['running'])
    expect(fit('resume')).toEqual(['hung'])
    expect(fit('restart')).toEqual(['crashed', 'left', 'failed'])
  })
})
