/** Converts a snapshot to a lab state, so that it can be viewed without a live ring. */
import { idSpace, turnOf } from '../../../shared/ring/ids'
import { DENSITY_BINS, type LabState, type NodeView } from '../../../shared/model/types'
import { portOf } from '../../../shared/model/node-view'
import type { Fault, FaultView } from '../../../shared/model/fault'
import { delaysOf, type Snapshot } from '../../../shared/formats/snapshot'
import { HealthMonitor } from '../health/monitor'

export function snapshotState(snapshot: Snapshot): LabState {
  const { lab, settings, clock, latency } = snapshot
  const space = idSpace(settings.bits)
  const live = snapshot.keys.filter((record) => !record.deleted && !isExpired(record.expiresAt, snapshot))
  const counts = new Map<string, number>()
  const density = Array.from({ length: DENSITY_BINS }, () => 0)
  for (const { id, holders } of live) {
    for (const holder of holders) counts.set(holder, (counts.get(holder) ?? 0) + 1)
    const bin = Math.min(DENSITY_BINS - 1, Math.floor(turnOf(space, id) * DENSITY_BINS))
    density[bin] = (density[bin] as number) + 1
  }
  const nodes = snapshot.nodes.map((node): NodeView => ({
    ...node,
    port: portOf(node.address),
    keys: counts.get(node.id) ?? 0,
    rpcPerSecond: 0
  }))
  const { lostKeys, level } = snapshot.health
  const losses = { keys: lostKeys, by: {}, areRecent: level === 'lost' }
  const input = { nodes, settings, clock, transfers: [], keys: live.length, losses, starting: null, atMs: lab.atMs }
  return {
    ...lab,
    version: snapshot.writer,
    settings,
    clock,
    faults: delaysOf(latency).map((what, i) => viewOf(what, i)),
    latency,
    held: [],
    breaks: [],
    scenario: null,
    workload: null,
    nodes,
    transfers: [],
    tasks: [],
    health: { ...new HealthMonitor().check(input), sentence: snapshot.health.sentence },
    keys: live.length,
    density,
    load: { bytes: 0, requests: 0, lag: null }
  }
}

/** A fault that was active when the snapshot was taken. */
function viewOf(what: Fault, i: number): FaultView {
  const name = `f${i + 1}`
  const times = { setAtMs: 0, sinceMs: 0, startsAtMs: null, endsAtMs: null }
  return { fault: name, group: 'g1', title: 'latency', what, state: 'on', ...times, when: null, flap: null }
}

function isExpired(expiresAt: number | null, { exportedAt }: Snapshot): boolean {
  return expiresAt !== null && expiresAt <= Date.parse(exportedAt)
}
