import { describe, expect, it } from 'vitest'
import type { NodeState } from '../../../shared/model/types'
import { canDo, consequences, crashedWords, type ManyAct } from './bulk'
import { nodeView } from '../../test/node-view'

const node = (id: string, state: NodeState = 'running') => nodeView(id, { state })

const NODES = ['10', '20', '30', '40', '50'].map((id) => node(id))
const effects = (act: ManyAct, ids: string[], keysAtRisk: number | null, listLength = 3) =>
  consequences({ act, nodes: NODES, chosen: NODES.filter(({ id }) => ids.includes(id)), keysAtRisk, listLength })

describe('the effects of a bulk action', () => {
  it('counts lost keys, the longest run of neighbours and the remaining nodes', () => {
    expect(effects('crash', ['10', '20'], 7)).toEqual([
      '7 keys have no copies elsewhere and are lost.',
      '2 are adjacent; a successor list of 3 tolerates 2.',
      '3 live nodes are left.'
    ])
    expect(effects('crash', ['10', '20', '30'], 1)[0]).toBe('1 key has no copy elsewhere and is lost.')
    expect(effects('crash', ['10', '30'], 0)).toEqual([
      'No keys are lost: other nodes hold copies.',
      '3 live nodes are left.'
    ])
  })

  it('warns when a run is longer than a successor list tolerates, and when no node remains', () => {
    expect(effects('crash', ['50', '10', '20'], 0)[1]).toContain('3 are adjacent')
    expect(effects('crash', ['50', '10', '20'], 0)[1]).toContain('may break')
    expect(
      effects(
        'crash',
        NODES.map(({ id }) => id),
        9
      ).at(-1)
    ).toBe('No nodes are left: the ring is gone.')
    expect(
      effects(
        'leave',
        NODES.map(({ id }) => id),
        9
      )[0]
    ).toContain('lost with the last one')
  })

  it.each(['crash', 'leave'] as const)('says that saved keys stay on disk after a %s of all nodes', (act) => {
    const nodes = NODES.map((one) => ({ ...one, kept: 9 }))
    expect(consequences({ act, nodes, chosen: nodes, keysAtRisk: 9, listLength: 3 })[0]).toContain('will stay on disk')
  })

  it('describes the sides of a cut', () => {
    expect(effects('cut', ['10', '20'], 0)[0]).toContain('between them and the 3 other live nodes.')
    expect(
      effects(
        'cut',
        NODES.map(({ id }) => id),
        0
      )[0]
    ).toContain('no other side')
  })

  it('omits a count that is unknown', () => {
    expect(effects('hang', ['10', '30'], null)[1]).toBe('Keys that only they hold are unreachable until they resume.')
  })
})

describe('the nodes that an action applies to', () => {
  it('depend on their state', () => {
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

it('the outcome of a crash says that the lost keys are on disk, if every node has a folder', () => {
  expect(crashedWords([{ kept: 9 }, { kept: 0 }], 9)).toBe('2 nodes crashed · 9 keys lost, still on disk')
  expect(crashedWords([{ kept: 9 }, {}], 9)).toBe('2 nodes crashed · 9 keys lost')
  expect(crashedWords([{ kept: 9 }, { kept: 9 }], 0)).toBe('2 nodes crashed · 0 keys lost')
})
