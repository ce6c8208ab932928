/** The caption of a narration. It reads only the narration, as the close-up does, so the two cannot disagree. */
import type { Beat, Narration } from '../model/schemas/narration'
import { type Id, nodeLabel } from '../ring/ids'
import { plural } from '../util/words'
import { listed, nodesListed, verb } from '../wording/lists'
import {
  actorOf,
  areKeysLost,
  columnOf,
  isSpare,
  needsNewOwner,
  nodesInUse,
  rangeEndColumn,
  servingOwner,
  stalePointers
} from './frame'
import { allKeys, keyCount, keysAreLost, shortName, theKeys } from './keys'
import { plainName } from './names'
import { isLive } from './ring-state'

export type NarrationCaption = readonly [headline: string, detail: string]

const MAX_NAMED_NODES = 3
const VOTE_ON_HOLDERS = 'The holders vote on which nodes hold the range from now on.'

/** If actions overlap, a reason could belong to any of them. The caption then says what happens, and who holds the keys. */
export function narrationCaption(narration: Narration): NarrationCaption {
  const { beat, isOverlapping } = narration
  if (isOutdated(narration)) return narrationCaption({ ...narration, beat: { kind: 'stale', node: beat.node } })
  if (isOverlapping !== true) return fullCaption(narration)
  if (beat.kind === 'voting' && narration.servingSide !== null) return [VOTE_ON_HOLDERS, whereabouts(narration)]
  if (['done', 'stuck', 'voting', 'lingering'].includes(beat.kind)) return situation(narration)
  if (beat.kind === 'stale' && stalePointers(narration).length === 0) return situation(narration)
  if (beat.kind === 'owner') return [ownership(narration, 'now owns'), whereabouts(narration)]
  return [fullCaption(narration)[0], whereabouts(narration)]
}

/** Whether the beat is about a pointer that has moved on since, or about keys that are gone. */
function isOutdated(narration: Narration): boolean {
  const { beat, pointers } = narration
  if (beat.kind === 'copied' && !narration.survivors.includes(beat.node)) return true
  if (beat.kind === 'copying' || beat.kind === 'copied') return keyCount(narration) === 0 || areKeysLost(narration)
  if (!['successor', 'predecessor', 'refused', 'gave-up', 'skipping', 'closer'].includes(beat.kind)) return false
  const kind = beat.kind === 'predecessor' ? beat.kind : 'successor'
  const pointer = pointers.find((one) => one.node === beat.node && one.kind === kind)
  if (beat.kind === 'skipping' || beat.kind === 'closer') return pointer?.isStale !== true
  return beat.peer === undefined ? pointer?.isPadding !== true : pointer?.target !== beat.peer
}

function fullCaption(narration: Narration): NarrationCaption {
  const { beat } = narration
  const [node, peer] = [nodeLabel(beat.node), nodeLabel(beat.peer ?? beat.node)]
  const call = plainName(beat.method ?? '')
  switch (beat.kind) {
    case 'began':
      return beginning(narration)
    case 'stale':
      return staleness(narration)
    case 'call':
      return [callWords(beat), '']
    case 'retry':
      return [`${node} tries again: it sends “${call}” to ${peer}.`, '']
    case 'dropped':
      return [
        `The ${beat.isAnswer === true ? 'reply to the ' : ''}call “${call}” from ${node} to ${peer} is lost.`,
        `${node} cannot know that, and waits for a reply.`
      ]
    case 'unanswered':
      return [`${node} calls ${peer}, but ${silenceOf(narration)}.`, `${node} waits for a reply.`]
    case 'timeout':
      return beat.method === undefined
        ? [`The calls from ${node} to ${peer} time out.`, `${node} cannot tell why, so it tries several times.`]
        : [`The call “${call}” from ${node} to ${peer} times out.`, '']
    case 'refused':
    case 'skipping':
    case 'gave-up':
      return fallback(narration)
    case 'closer':
      return [`${node} has a new successor, but not yet the right one.`, 'It learns of closer nodes one by one.']
    case 'successor':
    case 'predecessor':
      return [beat.peer === beat.node ? `${node} is now alone.` : `${peer} is now the ${beat.kind} of ${node}.`, '']
    case 'placed':
      return placement(narration)
    case 'copying':
      return copying(narration)
    case 'copied':
      return [`${node} now has a copy.`, ownership(narration, stillOwns(narration))]
    case 'voting':
      return voting(narration)
    case 'owner':
      return newOwner(narration)
    case 'lingering':
      return [`${node} stays until its copies of other ranges are replaced too.`, paceOf(narration)]
    case 'stuck':
      if (areKeysLost(narration) || stalePointers(narration).length === 0) return result(narration)
      return [staleness(narration)[0], whereabouts(narration)]
    case 'done':
      return result(narration)
  }
}

const paceOf = ({ waitedMs }: Narration): string => (waitedMs === undefined ? '' : 'The clock runs fast meanwhile.')

/** Empty if the replica set is unknown. */
function ownership(narration: Narration, owns: string): string {
  if (narration.members.length === 0) return ''
  const owner = servingOwner(narration)
  return owner === null ? 'The range has no working owner yet.' : `${nodeLabel(owner)} ${owns} the range.`
}

const stillOwns = ({ members, firstMembers }: Narration): string =>
  members[0] === firstMembers[0] ? 'still owns' : 'owns'

const theKeysAre = (narration: Narration): string =>
  `${theKeys(narration, true)} ${verb(keyCount(narration), 'are', 'is')}`

const allListed = (nodes: readonly Id[]): string => listed(nodes.map(nodeLabel), nodes.length, nodes.length)

/** Who holds the keys; empty if there are none, or no node has them all. */
function whereabouts(narration: Narration): string {
  const { keys, survivors } = narration
  if (keyCount(narration) === 0 || keys?.fate === 'scattered') return ''
  if (areKeysLost(narration)) return `${keysAreLost(narration, true)}.`
  return survivors.length > 0
    ? `${theKeysAre(narration)} on ${allListed(survivors)}.`
    : `No node that answers has a copy of ${theKeys(narration)}.`
}

/** Who holds the keys and who owns the range, without any reason. */
function situation(narration: Narration): NarrationCaption {
  const [holding, owning] = [whereabouts(narration), ownership(narration, 'owns')]
  const { members, survivors } = narration
  const others = survivors.filter((id) => !members.includes(id))
  if (
    holding !== '' &&
    others.length > 0 &&
    others.every((id) => isSpare(narration, id)) &&
    members.every((id) => survivors.includes(id))
  ) {
    const spare = `The ${verb(others.length, 'copies', 'copy')} on ${nodesListed(others)} ${verb(others.length, 'are', 'is')} spare.`
    return [`${theKeysAre(narration)} on ${allListed(members)}.`, `${owning} ${spare}`]
  }
  return holding === ''
    ? [owning || beginning({ ...narration, beat: { kind: 'began', node: actorOf(narration) } })[0], '']
    : [holding, owning]
}

/** The members that have crashed, left or hang. */
const stoppedMembers = (narration: Narration): Id[] =>
  narration.members.filter((id) => !isLive(columnOf(narration, id)))

function copying(narration: Narration): NarrationCaption {
  const { beat, push, nodes, firstMembers } = narration
  const [node, peer] = [nodeLabel(beat.node), nodeLabel(beat.peer ?? beat.node)]
  const isWhole = push?.isWhole ?? narration.holders.includes(beat.peer ?? beat.node)
  const headline = `${node} copies ${isWhole ? '' : 'some of '}${theKeys(narration)} to ${peer}.`
  const at = nodes.findIndex(({ id }) => id === beat.peer)
  const skipped = nodes
    .slice(0, Math.max(0, at))
    .filter(({ onMachineOf }) => onMachineOf !== undefined)
    .at(-1)
  if (skipped?.onMachineOf !== undefined)
    return [headline, `${nodeLabel(skipped.id)} is skipped: it is on the machine of ${nodeLabel(skipped.onMachineOf)}.`]
  const isReplacing = firstMembers.some((id) => !isLive(columnOf(narration, id)))
  const isServed = servingOwner(narration) !== null
  return [
    headline,
    isReplacing || !isServed ? 'That replaces a missing copy.' : ownership(narration, stillOwns(narration))
  ]
}

function voting(narration: Narration): NarrationCaption {
  const { members, servingSide } = narration
  if (!needsNewOwner(narration)) return [VOTE_ON_HOLDERS, '']
  if (servingSide !== null)
    return ['The holders vote on who owns the range.', 'A majority must agree, so it never has two owners.']
  const stopped = stoppedMembers(narration)
  const left = members.filter((id) => !stopped.includes(id))
  if (stopped.length === 0) return ['The holders try to vote, but no side has a majority of them.', '']
  const hung = stopped.filter((id) => columnOf(narration, id)?.state === 'hung')
  return [
    `Of the ${members.length} holders, only ${nodesListed(left)} can vote. That is no majority.`,
    hung.length > 0
      ? `${nodesListed(hung)} may still be alive, so the range must wait.`
      : `The range can go on without one once ${nodesListed(stopped)} ${verb(stopped.length, 'are', 'is')} proven dead.`
  ]
}

function beginning(narration: Narration): NarrationCaption {
  const { kind, beat, nodes, survivors, members } = narration
  const state = columnOf(narration, beat.node)?.state
  const node = nodeLabel(beat.node)
  const owner = servingOwner(narration)
  const hasKeys = keyCount(narration) > 0
  if (state === 'crashed' || state === 'hung') {
    const down =
      beat.stopped ??
      nodes
        .filter((one) => one.state === state && [beat.node, ...nodesInUse(narration)].includes(one.id))
        .map(({ id }) => id)
    const what = state === 'hung' ? verb(down.length, 'hang') : `${verb(down.length, 'have', 'has')} crashed`
    const detail =
      hasKeys && survivors.length > 0
        ? `${nodesListed(survivors)} still ${verb(survivors.length, 'have', 'has')} ${theKeys(narration)}.`
        : whereabouts(narration)
    return [`${down.length > MAX_NAMED_NODES ? plural(down.length, 'node') : nodesListed(down)} ${what}.`, detail]
  }
  if (state === 'failed') return [`${node} could not join.`, whereabouts(narration)]
  if (state === 'left') return [`${node} has left.`, whereabouts(narration)]
  const hasAny = hasKeys || narration.keys?.whole !== undefined
  if (state === 'leaving') {
    if (nodes.every((one) => one.id === beat.node || !isLive(one)))
      return [`${node} is about to leave.`, hasAny ? 'No other node can take its keys.' : '']
    const isHolder = survivors.includes(beat.node) && members.includes(beat.node)
    const what = beat.node === owner ? allKeys(narration) : `its copy of ${theKeys(narration)}`
    return [`${node} is about to leave.`, hasAny && isHolder ? `It first hands over ${what}.` : '']
  }
  if (state === 'starting' || state === 'joining') {
    const onward = nodes.slice(rangeEndColumn(narration))
    const isNext = onward.find((one) => one.id === beat.node || isLive(one))?.id === beat.node
    // Keys that only a disk had are not on their owner.
    if (hasAny && isNext && owner !== null && owner !== beat.node && (!hasKeys || survivors.includes(owner)))
      return [`${node} joins.`, `It will take over ${allKeys(narration)} from ${nodeLabel(owner)}.`]
    const isReplica = hasKeys && beat.node === narration.actor
    return [`${node} joins.`, isReplica ? `Its place is among the holders of ${theKeys(narration)}.` : '']
  }
  const isFirst = beat.node === actorOf(narration)
  if (isFirst && kind === 'join') return [`${node} has joined.`, whereabouts(narration)]
  if (isFirst && kind === 'partition')
    return narration.nodes.some(({ side }) => side > 0)
      ? ['The network is partitioned.', sidesWords(narration)]
      : [ownership(narration, 'owns'), whereabouts(narration)]
  const meanwhile =
    isFirst && hasKeys && owner !== null && owner !== beat.node ? `${nodeLabel(owner)} owns ${theKeys(narration)}.` : ''
  if (isFirst && kind === 'heal') return ['The partition has healed.', meanwhile]
  // A node also returns to this state if it cannot leave.
  const hasResumed = isFirst && (kind === 'hang' || kind === 'resume')
  return [`${node} ${hasResumed ? 'answers again' : 'is running'}.`, meanwhile]
}

/** Which side of a partition has a majority of the range's holders. */
function sidesWords(narration: Narration): string {
  if (narration.keys === null) return ''
  const { members, servingSide } = narration
  const serving = members.filter(
    (id) => columnOf(narration, id)?.side === servingSide && isLive(columnOf(narration, id))
  )
  if (serving.length === 0) return `No side has a majority of the copies of ${theKeys(narration)}.`
  if (!serving.every((id) => narration.survivors.includes(id))) return ''
  const share = members.length === 1 ? 'the only copy' : `a majority of the ${members.length} copies`
  return `${nodesListed(serving)} ${verb(serving.length, 'have', 'has')} ${share}, so ${members.length === 1 ? '' : 'by default '}only that side can serve ${theKeys(narration)}.`
}

function staleness(narration: Narration): NarrationCaption {
  const [pointer] = stalePointers(narration)
  const pace = paceOf(narration)
  if (pointer === undefined) return [situation(narration)[0], pace]
  if (pointer.isPadding === true) return [`${nodeLabel(pointer.node)} has no working successor.`, pace]
  return [`The ${pointer.kind} of ${nodeLabel(pointer.node)} is still ${nodeLabel(pointer.target)}.`, pace]
}

function callWords({ node, peer = node, method = '' }: Beat): string {
  const [caller, callee] = [nodeLabel(node), nodeLabel(peer)]
  const words: Partial<Record<string, string>> = {
    route: `${caller} looks up its own id, to find its successor.`,
    neighbours: `${caller} stabilizes: it asks ${callee} for its predecessor.`,
    notify: `${caller} notifies ${callee}: “I may be your predecessor.”`,
    changed: `${caller} tells ${callee} that its pointers have changed.`,
    leaving: `${caller} tells ${callee} that it is leaving.`
  }
  return words[method] ?? `${caller} sends “${plainName(method)}” to ${callee}.`
}

function silenceOf(narration: Narration): string {
  const [caller, callee] = [columnOf(narration, narration.beat.node), columnOf(narration, narration.beat.peer)]
  if (callee?.state === 'hung') return `${nodeLabel(callee.id)} hangs`
  return callee !== undefined && callee.side !== caller?.side ? 'the message is lost at the cut' : 'the message is lost'
}

function fallback({ beat, kind }: Narration): NarrationCaption {
  const [node, step] = [nodeLabel(beat.node), fallbackStep(beat)]
  if (beat.kind !== 'skipping' && beat.dropped === undefined) return [`${node} ${step}.`, '']
  const old = nodeLabel(beat.dropped ?? beat.node)
  if (beat.kind === 'refused') return [`${old} refuses the connection.`, `${node} ${step}.`]
  if (beat.kind === 'gave-up') return [`${node} gives up on ${old}.`, `It ${step}.`]
  return [`${node} tries its successors one by one.`, kind === 'crash' ? '' : 'Each silent one costs a timeout.']
}

function fallbackStep({ node, peer, list }: Beat): string {
  if (peer === undefined) return 'has no working successor'
  if (peer === node) return 'is now alone'
  return list?.includes(peer) === true
    ? `falls back to the next node in its list, ${nodeLabel(peer)}`
    : `has used up its list, and turns to ${nodeLabel(peer)}`
}

function placement({ beat: { node }, pointers }: Narration): NarrationCaption {
  const own = pointers
    .filter((one) => one.node === node)
    .map(({ kind, target }) => `Its ${kind} is ${nodeLabel(target)}.`)
  return [`${nodeLabel(node)} has found its place on the ring.`, own.join(' ')]
}

function newOwner(narration: Narration): NarrationCaption {
  const { beat, firstMembers, holders, waived = [] } = narration
  const node = nodeLabel(beat.node)
  if (areKeysLost(narration))
    return [`${node} takes over the range, but ${keysAreLost(narration)}.`, lossWords(narration)]
  const owns = beat.node === firstMembers[0] ? 'still owns' : 'now owns'
  const headline = `${node} ${owns} ${holders.includes(beat.node) ? theKeys(narration) : 'the range'}`
  if (waived.length > 0) return [`${headline}, without a majority.`, waiverWords(narration, waived)]
  const hadCopy = keyCount(narration) > 0 && holders.includes(beat.node) && firstMembers.slice(1).includes(beat.node)
  return [`${headline}.`, hadCopy ? 'It was a replica, so it already had a copy.' : stayingWords(narration)]
}

/** Why no majority was needed, and what that risks. If just half of the holders died, a survivor has seen every write. */
function waiverWords(narration: Narration, waived: readonly Id[]): string {
  const isDeclared = waived.some((id) => columnOf(narration, id)?.state === 'hung')
  const [are, they] = waived.length > 1 ? ['are', 'they'] : ['is', 'it']
  const proof = `${nodesListed(waived)} ${are} ${isDeclared ? 'declared gone' : 'proven dead'}`
  return narration.isLossy && keyCount(narration) > 0
    ? `${proof}. The risk is a write that only ${they} had.`
    : `${proof}, so ${they} cannot choose another owner.`
}

function stayingWords({ keys }: Narration): string {
  const { staying = [] } = keys ?? {}
  const [only] = staying
  if (only === undefined) return ''
  const names = listed(staying.map(({ name }) => shortName(name)))
  return staying.length > 1
    ? `${names} are outside the range, and keep their owners.`
    : `${names} is outside the range, and stays with ${nodeLabel(only.owner)}.`
}

function lossWords({ holders, firstMembers, keys, lostKeys = 0, nodes }: Narration): string {
  const onDisk = holders.filter((id) => nodes.some((node) => node.id === id && node.hasSavedKeys === true))
  if (onDisk.length > 0) return `${nodesListed(onDisk)} still ${verb(onDisk.length, 'have', 'has')} a copy on disk.`
  const all = `${holders.length === 2 ? 'Both' : `All ${holders.length}`} copies were on nodes that crashed.`
  const only = firstMembers.length === 1 && holders.length === 1 ? `The only copy was on ${nodesListed(holders)}.` : ''
  if (holders.length > 1) return all
  // The keys of other ranges had other holders.
  return lostKeys > (keys?.total ?? 0) ? '' : only
}

/** Where the keys are at the end, and whether any was lost. The replay ends with the same words. */
export function result(narration: Narration): NarrationCaption {
  const { keys, members, survivors } = narration
  if (keys === null) return ['The pointers are right again.', '']
  if (narration.isOverlapping === true || keys.fate === 'scattered') return situation(narration)
  if (areKeysLost(narration)) return [whereabouts(narration), lossWords(narration)]
  const [owner, all] = [servingOwner(narration), theKeys(narration)]
  const holders = members.filter((id) => survivors.includes(id))
  if (owner === null && narration.servingSide !== null && survivors.length > 0)
    return [`No node serves ${all} yet.`, 'A majority of the holders answers, but none has taken over.']
  if (owner === null) {
    const majority = `By default that takes a majority of the ${members.length} holders, and no majority can be reached.`
    const why = survivors.length === 0 && keyCount(narration) > 0 ? 'No node that answers has a copy.' : ''
    return [`No node can serve ${all} for now.`, why || (members.length > 1 ? majority : '')]
  }
  if (keyCount(narration) === 0)
    return [`${nodeLabel(owner)} owns ${all}${keys.whole === undefined ? ', which has no keys' : ''}.`, '']
  if (holders.length === 0) return situation(narration)
  return [`${theKeysAre(narration)} on ${allListed(holders)}.`, aftermath(narration, holders)]
}

function aftermath(narration: Narration, holders: readonly Id[]): string {
  const { lostKeys = 0, survivors, servingSide, nodes } = narration
  if (lostKeys > 0)
    return `But the newest write of ${plural(lostKeys, 'key')} was lost: only nodes that stopped had it.`
  if (narration.wereFound === true) return ''
  const none = keyCount(narration) === 1 ? 'It was not lost' : 'None was lost'
  if (narration.isLossy) return `${none}, because every write had reached a node that survived.`
  const others = survivors.filter((id) => !holders.includes(id))
  const cutOff = others.filter((id) => (columnOf(narration, id)?.side ?? servingSide) !== servingSide)
  if (cutOff.length > 0) return `By default, ${nodesListed(cutOff)} cannot serve the range without a majority.`
  if (nodes.some(({ id, state }) => (state === 'crashed' || state === 'hung') && narration.holders.includes(id)))
    return `${none}, because other nodes had copies.`
  return others.length > 0
    ? `The spare ${verb(others.length, 'copies', 'copy')} on ${nodesListed(others)} will be deleted.`
    : `${none}.`
}
