import { expect, test } from 'vitest'
import { playSimulated } from '../cli/commands/scenario-run'
import { VirtualLab } from '../lab/virtual-lab'
import { startIds } from './ids'
import { readScenario } from './read'

test.each([{ generate: 8 }, { put: { a: '1', b: '2', c: '3' } }, { delete: ['a', 'b', 'c'] }])(
  'the requests of %j start at the node that "from" names',
  async (action) => {
    const scenario = readScenario(
      JSON.stringify({ name: 'x', nodes: 8, steps: [{ ...action, from: 'n5' }, { after: 500 }] })
    )
    const lab = new VirtualLab({ seed: 1 })
    const origins = new Set<string>()
    lab.subscribe((update) => {
      for (const event of update.kind === 'batch' ? update.events : [])
        if (event.type === 'lookup') origins.add(event.lookup.origin)
    })
    expect((await playSimulated(scenario, '', lab)).failures).toEqual([])
    expect([...origins]).toEqual([startIds(scenario)[5]])
  }
)
