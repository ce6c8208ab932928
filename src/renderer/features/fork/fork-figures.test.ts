import { expect, it } from 'vitest'
import type { LabState } from '../../../shared/model/types'
import type { Batch } from '../../../shared/model/schemas/stream'
import { EMPTY_LAB } from '../../state/model/lab-view'
import { figureRows, figuresOf, stateAt } from './fork-figures'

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
const round = (atMs: number, node: string) =>
  ({ type: 'stabilized', node, successor: node, changed: true, tookMs: 1, seq: 1, atMs }) as never
const transfer = (moved: number, one: string) =>
  ({ transfer: one, state: moved > 3 ? 'done' : 'moving', moved }) as never

const run = {
  state,
  batches: [
    batch(150, { health: broken, events: [round(140, 'a'), round(145, 'a'), round(146, 'b')] }),
    batch(200, { transfers: [transfer(3, 't')] }),
    batch(250, {
      transfers: [transfer(5, 't')],
      health: { ...ideal, lostKeys: 2 },
      events: [round(240, 'a'), round(260, 'a')]
    })
  ]
}

it('computes when the ring became and stayed ideal, and what that cost', () => {
  expect(figuresOf(run, 1000)).toEqual({
    idealAfterMs: 150,
    rounds: 3,
    roundsAtLeast: false,
    rpcs: 30,
    keysMoved: 5,
    keysLost: 2,
    live: 3,
    summary: '3 nodes'
  })
  expect(figuresOf(run, 200)).toMatchObject({ idealAfterMs: null, rounds: null, rpcs: 20, keysMoved: 0, keysLost: 2 })
  expect(figuresOf({ state, batches: [] }, 1000)).toMatchObject({ idealAfterMs: 0, rounds: 0, rpcs: 0 })
  expect(
    figuresOf({ ...run, batches: run.batches.map((one) => ({ ...one, droppedPulses: 1 })) }, 1000).roundsAtLeast
  ).toBe(true)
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
  expect(rows.map(({ name, values }) => [name, ...values])).toContainEqual(['Rounds to Ideal', '–', '3 rounds'])
  expect(rows.map(({ name, values }) => [name, ...values])).toContainEqual(['Stays Ideal after', '–', '0.1 s'])
})
