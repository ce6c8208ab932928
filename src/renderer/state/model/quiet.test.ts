import { describe, expect, it } from 'vitest'
import type { LabEvent, Recorded } from '../../../shared/model/events'
import type { Batch } from '../../../shared/model/schemas/stream'
import { FixtureConnection } from '../../test/fixture-connection'
import { picturedRing } from '../../test/fixture-ring'
import { applyUpdate, EMPTY_LAB } from './lab-view'
import { isQuiet } from './quiet'

const connection = new FixtureConnection(await picturedRing(8, 40))
let view = EMPTY_LAB
connection.subscribe(
  (update) => (view = applyUpdate(view, update, 0).view),
  () => {}
)
const [first, second] = view.nodes.map((node) => node.id) as [string, string]

const recorded = (events: readonly LabEvent[] = [], change: Partial<Batch> = {}): Batch => ({
  kind: 'batch',
  firstSeq: view.seq + 1,
  lastSeq: view.seq + events.length,
  atMs: view.atMs + 100,
  nodes: [],
  removedNodes: [],
  transfers: [],
  tasks: [],
  events: events.map((event, at): Recorded => ({ ...event, seq: view.seq + 1 + at, atMs: view.atMs + 100 })),
  droppedPulses: 0,
  rpcs: events.length,
  ...change
})
const rpc = (method: string, ok = true): LabEvent => ({
  type: 'rpc',
  from: first,
  to: second,
  method,
  startedMs: 0,
  tookMs: 1,
  ok
})
const round = (changed: boolean): LabEvent => ({
  type: 'stabilized',
  node: first,
  successor: second,
  changed,
  tookMs: 1
})

describe('a quiet batch', () => {
  it('contains only maintenance that changed nothing, and its load figures', () => {
    const busier = view.nodes.map((node) => ({ ...node, rpcPerSecond: node.rpcPerSecond + 3 }))
    expect(isQuiet(view, recorded([rpc('ping'), round(false)], { nodes: busier, health: { ...view.health } }))).toBe(
      true
    )
  })

  it.each([
    ['a lookup', recorded([rpc('route')])],
    ['a call that failed', recorded([rpc('ping', false)])],
    ['a round that changed something', recorded([round(true)])],
    ['a person', recorded([{ type: 'user', action: 'key.put', text: 'x', nodes: [] }])],
    ['another sentence', recorded([], { health: { ...view.health, sentence: 'Healing 0.1 s' } })],
    ['another state of a node', recorded([], { nodes: [{ ...view.nodes[0]!, state: 'crashed' }] })],
    ['a changed key count', recorded([], { nodes: [{ ...view.nodes[0]!, keys: 999 }] })],
    ['a new node', recorded([], { nodes: [{ ...view.nodes[0]!, id: 'f'.repeat(40) }] })],
    ['a removed node', recorded([], { removedNodes: [first] })],
    ['events that were left out', recorded([], { droppedPulses: 1 })],
    ['another clock', recorded([], { clock: { rate: 0.25, paused: false } })]
  ])('is not %s', (_, batch) => {
    expect(isQuiet(view, batch)).toBe(false)
  })
})
