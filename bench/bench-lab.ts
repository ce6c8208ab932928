/** A lab for benchmarks, set up as in the app: the nodes in a host thread, the recorder in this thread. */
import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { clockwiseFrom, type Id, SPACE_160 } from '../src/shared/ring/ids'
import { type FingerSpan, LIVE_STATES, type NodeView } from '../src/shared/model/types'
import { foldFingers, sameFingers } from '../src/main/chord/routing/fingers'
import { sameList } from '../src/main/chord/ring/steps'
import { Lab } from '../src/main/lab/lab'
import { DEFAULT_SETTINGS } from '../src/main/lab/settings/settings-store'
import type { HostConnection } from '../src/main/host/protocol/connection'
import { WorkerHost } from '../src/main/cluster/thread/worker-host'
import { REAL_TIME } from '../src/main/util/timers'

export const PROTO_DIR = join(__dirname, '..', '..', 'proto')

export const HOST_ENTRY = join(__dirname, '..', 'main', 'host.cjs')

export interface BenchLab {
  lab: Lab
  host: HostConnection
  close(): Promise<void>
}

export async function benchLab(replicas = 1): Promise<BenchLab> {
  const startedAt = performance.timeOrigin + performance.now()
  let host: HostConnection | null = null
  const lab = new Lab({
    settings: { ...DEFAULT_SETTINGS, replicas },
    startedAt,
    version: 'bench',
    timers: REAL_TIME,
    random: { next: Math.random },
    atMs: () => performance.timeOrigin + performance.now() - startedAt,
    connect: (settings) => (host = new WorkerHost(HOST_ENTRY, { settings, startedAt, protoDir: PROTO_DIR }))
  })
  // The first call creates the host.
  await lab.callHost('keys', { search: '', node: null, offset: 0, limit: 1, sort: 'key', descending: false })
  if (host === null) throw new Error('no host was made')
  return { lab, host, close: () => lab.close() }
}

interface Truth {
  predecessor: Id
  successors: Id[]
  fingers: FingerSpan[]
}

/** The correct pointers of each node, cached per set of nodes so that polling does not slow the ring. */
const truths = new Map<string, Map<Id, Truth>>()

function truthOf(ids: readonly Id[]): Map<Id, Truth> {
  const key = ids.join()
  let truth = truths.get(key)
  if (truth === undefined) {
    truth = new Map(
      ids.map((id) => {
        const others = [...ids].sort(clockwiseFrom(id)).slice(1)
        const predecessor = others[others.length - 1] ?? id
        const successors = others.slice(0, DEFAULT_SETTINGS.successors)
        return [id, { predecessor, successors, fingers: foldFingers(SPACE_160, id, others) }]
      })
    )
    truths.clear()
    truths.set(key, truth)
  }
  return truth
}

/** The number of live nodes with an incorrect pointer. */
export function wrongBeliefs(views: readonly NodeView[], withFingers: boolean): number {
  const live = views.filter((view) => LIVE_STATES.includes(view.state))
  const truth = truthOf(live.map((view) => view.id).sort())
  return live.filter((view) => {
    const { predecessor, successors, fingers } = truth.get(view.id) as Truth
    if (view.predecessor !== predecessor || !sameList(view.successors, successors)) return true
    return withFingers && !sameFingers(view.fingers, fingers)
  }).length
}

/** Waits until all live nodes have correct pointers. Throws after `limitMs`. */
export async function untilRight(host: HostConnection, withFingers: boolean, limitMs = 60_000): Promise<void> {
  const endMs = performance.now() + limitMs
  for (;;) {
    const { nodes } = await host.call('views', {})
    if (wrongBeliefs(nodes, withFingers) === 0) return
    if (performance.now() > endMs) throw new Error(`ring did not converge after ${limitMs} ms`)
    // A poll costs the host about 10 µs per node, so poll rarely enough to use only a few per cent of its time.
    await new Promise((resolve) => setTimeout(resolve, Math.max(4, nodes.length / 4)))
  }
}
