/** Detects that a host thread has exited and taken its nodes down, and restarts them. */
import { HOST_ENDED, LIVE_STATES, type NodeView } from '../../shared/model/types'
import { windowStore } from '../state/window/lab'
import { requestOrToast } from './lab'

export interface HostEnd {
  reason: string
  /** How many nodes went down with it. */
  nodes: number
  /** Nodes on other threads are still running. */
  isPartial: boolean
}

/** Describes a thread's exit. Null if there was none, or if a live node has started since. */
export function hostEnd(nodes: readonly NodeView[]): HostEnd | null {
  const [first, ...more] = downWithHost(nodes)
  if (first === undefined) return null
  const live = nodes.filter((node) => LIVE_STATES.includes(node.state))
  if (live.some(({ startedAtMs }) => startedAtMs >= first.sinceMs)) return null
  const reason = (first.reason ?? '').slice(HOST_ENDED.length)
  return { reason, nodes: 1 + more.length, isPartial: live.length > 0 }
}

const downWithHost = (nodes: readonly NodeView[]): NodeView[] =>
  nodes.filter((node) => node.state === 'crashed' && node.reasonCode === 'host-ended')

/** Starts a new thread and restarts the nodes of the one that exited, in waves that double in size. */
export async function restartHost(): Promise<void> {
  const rest = downWithHost(windowStore.get().live.nodes)
  // In slow motion, each wave would take up to a minute.
  const restart = ({ id }: NodeView) => requestOrToast('node.restart', { node: id }, { isBulk: true })
  for (let wave = 1; rest.length > 0; wave *= 2) {
    const back = await Promise.all(rest.splice(0, wave).map(restart))
    if (back.every((reply) => reply === null)) return
  }
}
