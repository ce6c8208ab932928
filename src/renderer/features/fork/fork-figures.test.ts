import { expect, it } from 'vitest'
import type { LabState } from '../../../shared/model/types'
import type { Batch } from '../../../shared/model/schemas/stream'
import { EMPTY_LAB } from '../../state/model/lab-view'
import { nodeView } from '../../test/node-view'
import { columnOf, figureRows, lossWarning, restartsWithoutDisk, stateAt } from './fork-figures'

const health = (change: object) => ({ ...EMPTY_LAB.health, live: 3, short: '3 nodes', ...change })
const ideal = health({ level: 'ideal' })
const broken = health({ level: 'healing', broken: ['L0'], sinceMs: 100, lostKeys: 2 })
const state = {
  ...EMPTY_LAB,
  atMs: 100,
  health: ideal,
  copies: { wanted: 1, short: 0, repaired: 0, acknowledged: 0, staleReads: 0 }
} as LabState

const batch = (atMs: number, change: Partial<Batch>): Batch => ({
  kind: 'batch',
  firstSeq: 1,
  lastSeq: 0,
  atMs,
  nodes: [],
  removedNodes: [],
  transfers: [],
  tasks: [],
  events: [],
  droppedPulses: 0,
  rpcs: 10,
  ...change
})

const run = {
  state,
  batches: [
    batch(150, { health: broken }),
    batch(200, {}),
    batch(250, { health: { ...ideal, lostKeys: 2 } }),
    batch(900, {})
  ]
}

it('gives the state at the cursor', () => {
  expect([120, 150, 249, 250].map((atMs) => stateAt(run, atMs).health.level)).toEqual([
    'ideal',
    'healing',
    'healing',
    'ideal'
  ])
})

it('sets the runs side by side, with a dash for a figure that is unknown or not reached', () => {
  const rows = figureRows([columnOf(run, 200), columnOf({ ...run, survivingKeys: {} }, 1000)])
  expect(rows.map(({ name, values }) => [name, ...values])).toEqual([
    ['Ring', '3 nodes', '3 nodes'],
    ['Keys lost', '2', '2'],
    ['Keys moved', '–', '0'],
    ['Pointers ideal after', '–', '0.1 s'],
    ['Copies complete after', '0.0 s', '0.0 s'],
    ['Calls until then', '–', '30'],
    ['Calls in all', '20', '40'],
    ['Live nodes', '3', '3']
  ])
})

it('warns if the unchanged run loses another number of keys than the real one', () => {
  expect(lossWarning({ real: run, same: run })).toBeNull()
  expect(lossWarning({ real: run, same: { state, batches: [] } })).toMatch(/loses 0 keys, but the real one lost 2\./)
})

it('does not highlight times that are one batch apart', () => {
  const differs = (...times: (number | null)[]) =>
    figureRows(times.map((pointersMs) => ({ ...columnOf(run, 1000), pointersMs }))).some((row) => row.differs)
  expect([differs(735, 768), differs(735, 900), differs(0, null)]).toEqual([false, true, true])
})

it('tells whether a run restarts a node that has a data folder', () => {
  const run = (before: string | null) => {
    const events = [{ type: 'node-state', node: 'a', before, after: 'starting' }] as Batch['events']
    return { state, batches: [batch(200, { events })] }
  }
  const withFolder = { ...state, nodes: [nodeView('a', { kept: 0 })] }
  expect(restartsWithoutDisk(withFolder, run('crashed'))).toBe(true)
  expect(restartsWithoutDisk(withFolder, run(null))).toBe(false)
  expect(restartsWithoutDisk({ ...state, nodes: [nodeView('a')] }, run('crashed'))).toBe(false)
})
