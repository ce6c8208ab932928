/**
 * One run of a fork: the lab's own model, fault controller and host, on virtual time, starting from a recorded moment.
 * It emits the same batches as the live lab, so windows can show it like one.
 */
import type { ForkAct, ForkRun } from '../../../shared/api/fork'
import type { Batch } from '../../../shared/model/schemas/stream'
import type { LabEvent } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import {
  DEAD_STATES,
  type LabSettings,
  type LabState,
  type LossCause,
  type LossCounts,
  type NodeView
} from '../../../shared/model/types'
import { survivingKeysOf } from '../../../shared/model/figures'
import { SLOW_MESSAGES } from '../../../shared/model/slow-motion'
import { StoreBudget } from '../../host/keys/store-budget'
import { virtualPlatform } from '../../host/platform/memory'
import { PlatformHost } from '../../host/platform-host'
import type { HostBatch } from '../../host/protocol/batch'
import { LINKING_MS, type RecordedRing } from '../../host/lifecycle/recorded-ring'
import { VirtualTime } from '../../sim/virtual-time'
import { FaultController } from '../fault-controller'
import { PartitionKeys } from '../health/partition-keys'
import { HostClient } from '../host-client'
import { LabModel } from '../state/model'
import type { ForkFault } from './faults'
import type { ForkSwitch } from './real-run'
import { startOf } from './start'

export interface ForkSetup {
  state: LabState
  settings: LabSettings
  records: RecordedRing['records']
  acts: ForkAct[]
  switches: ForkSwitch[]
  faults: readonly ForkFault[]
  seed: number
  forMs: number
}

/** Events about single messages and records are dropped, because no window draws them. */
const DROPPED: ReadonlySet<LabEvent['type']> = new Set(['rpc', 'rpc-started', 'record-written', 'record-dropped'])

/** Runs for the whole duration. The same setup gives the same run. */
export async function runFrom(setup: ForkSetup): Promise<ForkRun> {
  const { state: before, settings, seed } = setup
  const { startedAt, version, seq } = before
  // Reading this clock takes no time, so that the run starts at its moment however long the setup is.
  const setupAtMs = before.atMs - LINKING_MS
  const time = new VirtualTime(startedAt + setupAtMs, 0)
  // A fork may make more copies than the live ring had room for.
  const platform = { ...virtualPlatform(time, `fork ${seed}`), budget: new StoreBudget(Infinity) }
  const start = { startedAt, startedTick: -setupAtMs }
  const model = new LabModel({ settings, startedAt, version, seq, atMs: platform.labTime(start), timers: time })
  model.losses.isMuted = true
  const view = new ForkView(before)
  const connection = new PlatformHost(platform, { ...start, settings, protoDir: '' })
  const host = new HostClient({
    model: { nodes: model.nodes, absorb: (batch) => model.absorb(view.of(batch)), hostEnded: () => undefined },
    connect: () => connection,
    faults: () => null,
    onExit: () => undefined
  })
  const faults = new FaultController(model, host, () => undefined)
  // Nothing needs closing: the run ends when its time stops.
  void new PartitionKeys(model, host)

  /** The fork's names of the faults that have begun. */
  const names = new Map<ForkFault, Promise<string | undefined>>()
  const begin = async (fault: ForkFault): Promise<void> => {
    const { what, title, flap } = fault
    const name = faults.set({ faults: [what], title, flap }).then(([set]) => set?.fault)
    names.set(fault, name)
    await name
  }
  const end = async (fault: ForkFault): Promise<void> => {
    const name = await names.get(fault)
    await faults.clear((one) => one.fault === name)
  }

  await time.run(placeRing(host, connection, faults, setup, begin))
  await host.call('sync', {})
  view.isPlaced = true
  const { nodes, health, keys, density, copies, faults: shown, seq: firstSeq } = model.state()
  const now = { nodes, health, keys, density, copies, faults: shown, seq: firstSeq }
  const state = { ...before, ...now, settings, transfers: [], tasks: [], held: [] }
  const batches: Batch[] = []
  model.subscribe((update) => {
    if (update.kind === 'batch') batches.push(update)
  })
  for (const { afterMs, isSlow } of setup.switches)
    time.deadline(afterMs, () => void host.call('clock', isSlow ? SLOW_MESSAGES : { rate: 1, paused: false }))
  for (const fault of setup.faults) {
    if (fault.fromMs !== null) time.deadline(fault.fromMs, () => void begin(fault))
    if (fault.toMs !== null) time.deadline(fault.toMs, () => void end(fault))
  }
  // An act that the node's state does not allow is skipped.
  for (const act of setup.acts) time.deadline(act.afterMs, () => void perform(act, host, model).catch(() => undefined))
  await time.pass(setup.forMs)
  const { atMs } = await host.call('sync', {})
  model.flush(true)
  const run = { state, batches: [...batches] }
  const { records } = await time.run(host.call('records', { past: { atMs, wallMs: startedAt + atMs, live: [] } }))
  const atStart = setup.records.map(({ record: { key, keyId: id, deleted } }) => ({ key, id, deleted }))
  return { ...run, survivingKeys: survivingKeysOf(run, atStart, records) }
}

async function placeRing(
  host: HostClient,
  connection: PlatformHost,
  faults: FaultController,
  setup: ForkSetup,
  begin: (fault: ForkFault) => Promise<void>
): Promise<void> {
  const { state, records, settings, seed } = setup
  const { nodes, ...ring } = startOf(state, records, settings)
  const isDead = (node: NodeView): boolean => DEAD_STATES.includes(node.state)
  await host.call('recall', { nodes: nodes.filter(isDead) })
  await connection.place({ ...ring, nodes: nodes.filter((node) => !isDead(node)) })
  await faults.setSeed(seed)
  for (const fault of setup.faults) if (fault.fromMs === null) await begin(fault)
  for (const { id: node, state: was } of nodes) {
    if (was === 'hung') await host.call('hang', { node })
    if (was === 'leaving') host.call('leave', { node, abandonKeys: false }).catch(() => undefined)
  }
}

function perform({ do: what, node }: ForkAct, host: HostClient, { nodes }: LabModel): Promise<unknown> {
  if (what === 'leave') return host.call('leave', { node, abandonKeys: false })
  if (what !== 'join') return host.call(what, { node })
  return nodes.has(node) ? host.call('restart', { node }) : host.call('add', { id: node, port: 0 })
}

/** Presents the batches of the fork's host as a continuation of the recorded run. */
class ForkView {
  /** Events before this is set belong to the setup, not to the fork. */
  isPlaced = false
  readonly #atMs: number
  readonly #recorded: ReadonlyMap<Id, NodeView>
  readonly #lost: LossCounts

  constructor({ atMs, nodes, health }: LabState) {
    this.#atMs = atMs
    this.#recorded = new Map(nodes.map((node) => [node.id, node]))
    // Keys lost before the fork stay lost. Those on hung nodes are counted again by the fork's host.
    const { hung: _, ...lost } = health.lostBy ?? (health.lostKeys === 0 ? {} : { crashed: health.lostKeys })
    this.#lost = lost
  }

  of(batch: HostBatch): HostBatch {
    const events = this.isPlaced ? batch.events.filter(({ type }) => !DROPPED.has(type)) : []
    for (const event of events)
      if (event.type === 'node-state') event.address = this.#recorded.get(event.node)?.address ?? event.address
    const losses = { ...batch.losses }
    for (const [cause, keys] of Object.entries(this.#lost) as [LossCause, number][])
      losses[cause] = (losses[cause] ?? 0) + keys
    // The lag of virtual time means nothing.
    const omitted = { calls: undefined, load: undefined }
    return { ...batch, ...omitted, events, losses, nodes: batch.nodes.map((node) => this.#node(node)) }
  }

  #node(node: NodeView): NodeView {
    const recorded = this.#recorded.get(node.id)
    if (recorded === undefined) return node
    const { address, port, sinceMs, startedAtMs } = recorded
    const isAsRecorded = node.state === recorded.state && node.sinceMs <= this.#atMs
    const times = { sinceMs: isAsRecorded ? sinceMs : node.sinceMs }
    return {
      ...node,
      ...times,
      address,
      port,
      startedAtMs: node.startedAtMs <= this.#atMs ? startedAtMs : node.startedAtMs
    }
  }
}
