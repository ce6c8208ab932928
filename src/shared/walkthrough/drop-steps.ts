/** The steps of a message that the user dropped in slow motion: its loss, the timeout, and the retry. */
import type { Beat } from '../model/schemas/narration'
import { narrationCaption } from '../narration/caption'
import { narrationScene, requestOf } from './close-ups'
import type { Phase, Script } from './script'
import type { Call, EventOf } from './types'
import { isDrop } from '../model/user-actions'

/** The steps of all dropped messages. */
export function dropPhases(script: Script): Phase[] {
  return script.all('user', isDrop).flatMap((drop) => phasesOf(script, drop))
}

function phasesOf(script: Script, { seq, atMs, nodes, method: dropped }: EventOf<'user'>): Phase[] {
  const { calls } = script.span
  const failed = calls.find(
    (call) =>
      call.error === 'timeout' &&
      call.startedMs <= atMs &&
      call.atMs >= atMs &&
      [call.from, call.to].every((end) => nodes.includes(end)) &&
      call.method === dropped
  )
  if (failed === undefined) return []
  const { from: node, to: peer, method } = failed
  const retry = calls.find(
    (call) => call.from === node && call.to === peer && call.method === method && call.startedMs >= failed.atMs
  )
  const phase = (kind: Beat['kind'], title: string, stepMs: number, call: Call, why: string): Phase => {
    const add = (): void => {
      const beat = { kind, node, peer, method, isAnswer: nodes[0] !== node }
      const [what, detail] = narrationCaption({ ...script.narration, beat })
      const scene = narrationScene(script, { nodes: [node, peer], messages: [requestOf(call)] })
      script.add({
        id: `${kind}-${seq}`,
        title,
        what,
        why: why || detail,
        atMs: stepMs,
        scene,
        code: null,
        calls: [call]
      })
    }
    return [stepMs, add]
  }
  return [
    phase('dropped', 'A message is lost', atMs, failed, ''),
    phase(
      'timeout',
      'The call times out',
      failed.atMs,
      failed,
      'No one reports a lost message, so the caller waits until its deadline.'
    ),
    ...(retry === undefined
      ? []
      : [phase('retry', 'The call is repeated', retry.startedMs, retry, 'A lost message costs time, but no data.')])
  ]
}
