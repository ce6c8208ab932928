/** Actions on the lab. Each asks, says what the lab answered when it refused, and changes nothing itself. */
import type { UnfinishedLeave } from '../../shared/api/responses'
import { withShortIds } from '../../shared/caption'
import type { CommandName, Failure, Request, Responses } from '../../shared/api/contract'
import { shortId, type Id } from '../../shared/ids'
import { LIVE_STATES } from '../../shared/model'
import { plural } from '../../shared/util/words'
import { sendRequest } from '../state/session'
import { readOnlyReason, windowStore } from '../state/lab'
import { confirmFirst, toast } from './window'

/** Asks the lab; a refusal becomes a toast and null. */
export async function requestOrToast<C extends CommandName>(
  command: C,
  request: Request<C>
): Promise<Responses[C] | null> {
  const blocked = readOnlyReason(windowStore.get())
  if (blocked !== null) {
    toast('warn', blocked)
    return null
  }
  const answer = await sendRequest(command, request)
  if (answer.ok) return answer.value
  toast('bad', failureMessage(answer.error))
  return null
}

/** The lab's message as a sentence. */
export const failureMessage = (failure: Pick<Failure, 'message'>): string => {
  const text = withShortIds(failure.message.trim())
  return text.charAt(0).toUpperCase() + text.slice(1)
}

export async function startLab(count: number, sampleKeys: number): Promise<void> {
  await requestOrToast('lab.start', { count, sampleKeys })
}

/** Adds one node, at `id` or where the hash of its address puts it. `process`: in a process of its own. */
export async function addNode(place: { id?: Id; port?: number; process?: boolean } = {}): Promise<Id | null> {
  return (await requestOrToast('node.add', place))?.node.id ?? null
}

/** Shows the ring of other processes; the sentence that the lab refused it with, or null when it is there. */
export async function attachRing(ring: { address: string; token: string; tls: string }): Promise<string | null> {
  const answer = await sendRequest('ring.attach', ring)
  if (!answer.ok) return failureMessage(answer.error)
  const { nodes, outside } = answer.value
  if (outside.length > 0)
    toast('warn', `${outside.length} of ${plural(nodes.length, 'node')} refuse the token, and are seen from outside.`)
  return null
}

/** Adds so many nodes; with several `places`, so many machines with as many nodes each, times their weight. */
export async function addNodes(count: number, places = 1, weight = 1): Promise<boolean> {
  return (await requestOrToast('node.addMany', { count, places, weight })) !== null
}

export const isLastLive = (id: Id): boolean => {
  const live = windowStore.get().live.nodes.filter((node) => LIVE_STATES.includes(node.state))
  return live.length === 1 && live[0]?.id === id
}

/** Stops a node at once; asks first when it is the last one. */
export async function crashNode(id: Id): Promise<void> {
  if (isLastLive(id)) return askAboutLast(id, 'Crash', () => void crash(id, true))
  await crash(id, false)
}

/** Lets a node hand its keys over and go; asks first when it is the last one. */
export async function leaveNode(id: Id): Promise<void> {
  if (isLastLive(id)) return askAboutLast(id, 'Leave', () => void leave(id, true))
  await leave(id, false)
}

function askAboutLast(id: Id, verb: string, run: () => void): void {
  const keys = windowStore.get().live.byId.get(id)?.keys ?? 0
  confirmFirst({
    title: `${verb} the last node?`,
    text: `${shortId(id)} is the only live node. ${keys === 0 ? 'No keys are lost, but' : `Its ${keys} keys are lost and`} the ring is empty afterwards.`,
    verb,
    run
  })
}

async function crash(id: Id, confirm: boolean): Promise<void> {
  await requestOrToast('node.crash', { node: id, confirm })
}

async function leave(id: Id, confirm: boolean): Promise<void> {
  const answer = await requestOrToast('node.leave', { node: id, confirm })
  if (answer?.unfinished !== undefined) askAboutUnfinished(id, answer.unfinished, confirm)
}

/** Nobody took what the node holds: it may stay, try again, or go all the same. */
function askAboutUnfinished(id: Id, { reason, keys }: UnfinishedLeave, confirm: boolean): void {
  const describeKeysAtRisk = plural(keys, 'key')
  confirmFirst({
    title: `${shortId(id)} cannot leave`,
    text: `Nobody took over what it holds: ${reason}. It runs and serves as before; if it goes all the same, ${describeKeysAtRisk} ${keys === 1 ? 'is' : 'are'} lost.`,
    close: 'Stay',
    other: { verb: 'Try again', run: () => void leave(id, confirm) },
    verb: keys === 0 ? 'Go' : `Go and lose ${describeKeysAtRisk}`,
    run: () => void crash(id, true)
  })
}

export async function restartNode(id: Id): Promise<void> {
  await requestOrToast('node.restart', { node: id })
}

/** The losses until now are known: they are no news any more. */
export async function acknowledgeLosses(): Promise<void> {
  await requestOrToast('losses.acknowledge', {})
}

export async function hangNode(id: Id): Promise<void> {
  await requestOrToast('node.hang', { node: id })
}
export async function resumeNode(id: Id): Promise<void> {
  await requestOrToast('node.resume', { node: id })
}
/** Lets others begin the range of a silent node anew; asks first, for its keys are lost by that where nobody else has them. */
export function declareGone(id: Id): void {
  confirmFirst({
    title: `Declare ${shortId(id)} gone?`,
    text: 'Other nodes serve its range from now on, without the keys that it alone holds. Should it answer again, they come back.',
    verb: 'Declare gone',
    run: () => void requestOrToast('node.declareGone', { node: id, confirm: true })
  })
}
/** Takes a node off the list; asks first when its folder holds keys. */
export async function forgetNode(id: Id): Promise<void> {
  const kept = windowStore.get().live.byId.get(id)?.kept
  const forget = () => requestOrToast('node.forget', { node: id, confirm: kept !== undefined })
  if (kept === undefined || kept === 0) return void (await forget())
  confirmFirst({
    title: `Forget ${shortId(id)}?`,
    text: `It is taken off the list, and its folder on disk is deleted with the ${plural(kept, 'key')} that it keeps.`,
    verb: 'Forget',
    run: () => void forget()
  })
}

/** Takes all nodes that have ended off the list; what they keep on disk stays there. */
export async function forgetAll(): Promise<void> {
  await requestOrToast('node.forgetAll', {})
}

/** Stops the protocol clock, or lets it run. */
export async function togglePause(): Promise<void> {
  await requestOrToast('clock.set', { paused: !windowStore.get().live.clock.paused })
}
export async function setRate(rate: number): Promise<void> {
  await requestOrToast('clock.set', { rate })
}
/** Runs one stabilization round on every live node. */
export async function stepRound(): Promise<void> {
  await requestOrToast('clock.step', {})
}
/** Makes messages take so much longer. */
export async function setLatency(from: Id | null, to: Id | null, ms: number): Promise<boolean> {
  const faults = [{ kind: 'delay', from, to, ms } as const]
  return (await requestOrToast('fault.set', { faults, title: 'latency' })) !== null
}
/** Takes faults back, all of them when none is named. */
export async function clearFaults(faults?: string[]): Promise<boolean> {
  return (await requestOrToast('fault.clear', faults === undefined ? {} : { faults })) !== null
}

export async function generateKeys(count: number, prefix: string): Promise<boolean> {
  return (await requestOrToast('key.generate', { count, prefix })) !== null
}
export async function cancelTask(task: string): Promise<void> {
  await requestOrToast('task.cancel', { task })
}
