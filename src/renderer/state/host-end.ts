/** What the window makes of the end of a thread of the host: its nodes went down with it, and can come back. */
import { HOST_ENDED, LIVE_STATES, type NodeView } from '../../shared/model'
import { windowStore } from './lab'
import { requestOrToast } from '../actions/lab'

export interface HostEnd {
  reason: string
  /** How many nodes went down with it. */
  nodes: number
  /** Nodes of other threads go on. */
  isPartial: boolean
}

/** Why a thread ended, while no node is live that came after that; null otherwise. */
export function hostEnd(nodes: readonly NodeView[]): HostEnd | null {
  const [first, ...more] = downWithHost(nodes)
  if (first === undefined) return null
  const live = nodes.filter((node) => LIVE_STATES.includes(node.state))
  if (live.some(({ startedAtMs }) => startedAtMs >= first.sinceMs)) return null
  const reason = (first.reason ?? '').slice(HOST_ENDED.length)
  return { reason, nodes: 1 + more.length, isPartial: live.length > 0 }
}

const downWithHost = (nodes: readonly NodeView[]): NodeView[] =>
  nodes.filter((node) => node.state === 'crashed' && node.reason?.startsWith(HOST_ENDED))

/** Starts a new thread and brings the nodes back that went with the last one, in waves that double the ring. */
export async function restartHost(): Promise<void> {
  const rest = downWithHost(windowStore.get().live.nodes)
  for (let wave = 1; rest.length > 0; wave *= 2) {
    const back = await Promise.all(rest.splice(0, wave).map(({ id }) => requestOrToast('node.restart', { node: id })))
    if (back.every((reply) => reply === null)) return
  }
}
