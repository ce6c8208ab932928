import { expect, it } from 'vitest'
import type { LabState } from '../../../shared/model/types'
import type { Batch } from '../../../shared/model/schemas/stream'
import { EMPTY_LAB } from '../../state/model/lab-view'
import { nodeView } from '../../test/node-view'
import { figureRows, figuresOf, restartsWithoutDisk, stateAt } from './fork-figures'

const health = (change: object) => ({ ...EMPTY_LAB.health, live: 3, short: '3 nodes', ...change })
const ideal = health({ level: 'ideal' })
const broken = health({ level: 'healing', broken: ['L0'], sinceMs: 100, lostKeys: 2 })
const state = { ...EMPTY_LAB, atMs: 100, health: ideal } as LabState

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
const transfer = (moved: number, one: string) =>
  ({ transfer: one, state: moved > 3 ? 'done' : 'moving', moved }) as never

const run = {
  state,
  batches: [
    batch(150, { health: broken }),
    batch(200, { transfers: [transfer(3, 't')] }),
    batch(250, {
      transfers: [transfer(5, 't')],
      health: { ...ideal, lostKeys: 2 }
    })
  ]
}

it('computes when the ring became and stayed ideal, and what that cost', () => {
  expect(figuresOf(run, 1000)).toEqual({
    idealAfterMs: 150,
    rpcs: 30,
    keysMoved: 5,
    keysLost: 2,
    live: 3,
    summary: '3 nodes'
  })
  expect(figuresOf(run, 200)).toMatchObject({ idealAfterMs: null, rpcs: 20, keysMoved: 0, keysLost: 2 })
  expect(figuresOf({ state, batches: [] }, 1000)).toMatchObject({ idealAfterMs: 0, rpcs: 0 })
})

it('gives the state at the cursor', () => {
  expect([120, 150, 249, 250].map((atMs) => stateAt(run, atMs).health.level)).toEqual([
    'ideal',
    'healing',
    'healing',
    'ideal'
  ])
})

it('sets the runs side by side, with a dash for a missing one', () => {
  const rows = figureRows([null, figuresOf(run, 1000)])
  expect(rows.map(({ name }) => name).join()).toBe('Ring,Stays Ideal after,Calls,Keys moved,Keys lost,Live nodes')
  expect(rows.map(({ name, values }) => [name, ...values])).toContainEqual(['Stays Ideal after', '–', '0.1 s'])
})

it('does not highlight times that are one batch apart', () => {
  const differs = (...times: (number | null)[]) =>
    figureRows(times.map((idealAfterMs) => ({ ...figuresOf(run, 1000), idealAfterMs }))).some((row) => row.differs)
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
