/** Turns a narration into a close-up, live and in the replay. Pure. */
import type { Narration, NarrationKeys, NarrationNode } from '../model/schemas/narration'
import { majorityOf } from '../ring/consistency'
import { arcLabel, type Id, nodeLabel } from '../ring/ids'
import { count, plural } from '../util/words'
import type { Arrow, Chip, CloseUp, Column, IdList, RangeNotes } from './close-up-types'
import { actorOf, areKeysLost, isCurrentMember, isSpare, rangeEndColumn, servingOwner } from './frame'
import { keyCount, markedRange } from './keys'
import { isLive } from './ring-state'

export function closeUpOf(narration: Narration): CloseUp {
  const list = listOf(narration)
  return {
    heading: '',
    columns: narration.nodes.map((node) => columnOf(narration, node)),
    arrows: arrowsOf(narration),
    range: notesOf(narration),
    ...(list === null ? {} : { list })
  }
}

const indexOf = ({ nodes }: Narration, id: Id | undefined): number => nodes.findIndex((node) => node.id === id)

function columnOf(narration: Narration, node: NarrationNode): Column {
  const { id, state } = node
  const { keys, kind } = narration
  const isSubject = id === actorOf(narration) && kind !== 'partition' && kind !== 'heal'
  const style = !isLive(node) && state !== 'starting' ? 'down' : isSubject ? 'subject' : 'plain'
  const [role, tone, chipState] = keys === null ? plainRoleOf(node) : roleOf(narration, node)
  const votes = shownVotes(narration)
  const vote = votes?.accepted.includes(id) ? 'accepted' : votes?.promised.includes(id) ? 'promised' : undefined
  return { node: id, style, role, tone, chips: chipsOf(narration, id, chipState), ...(vote && { vote }) }
}

/** A chip for each named key. `state` is that of a copy which the node has. */
function chipsOf({ keys, holders }: Narration, node: Id, state: Chip['state'] | null): Chip[] {
  if (keys === null || state === null) return []
  const { sample, followed = 0 } = keys
  return sample.map((text, row) => ({
    text,
    state: state === 'arriving' || (keys.holders?.[row] ?? holders).includes(node) ? state : 'absent',
    ...(row < followed && { isFollowed: true })
  }))
}

type Role = readonly [name: string, tone: NonNullable<Column['tone']>, chips: Chip['state'] | null]

function plainRoleOf({ state, keys }: NarrationNode): Role {
  if (state === 'running' || state === 'leaving') return [keys === undefined ? '' : plural(keys, 'key'), 'fg-2', null]
  return state === 'starting' || state === 'joining' ? ['joining', 'move', null] : [state, 'bad', null]
}

/** A node's part in the narration's range. */
function roleOf(narration: Narration, { id, state, side, onMachineOf }: NarrationNode): Role {
  const { members, firstMembers, servingSide, keys } = narration
  const hasAll = narration.holders.includes(id)
  if (state === 'left') return [state, 'fg-3', 'absent']
  if (state === 'crashed' || state === 'failed') return [state, 'bad', 'dropped']
  if (state === 'hung') return [state, 'bad', 'spare']
  if (id === narration.push?.to) return ['receiving', 'move', 'arriving']
  const isMember = isCurrentMember(narration, id)
  const isNew = firstMembers.length > 0 && !firstMembers.includes(id)
  if (isMember && id === servingOwner(narration)) {
    const isNewOwner = firstMembers.length > 0 && id !== firstMembers[0]
    return [isNewOwner ? 'new owner' : 'owner', isNewOwner && hasAll ? 'ok' : 'fg', 'owned']
  }
  const isCutOff = members.length > 0 && side !== servingSide && narration.nodes.some((other) => other.side !== side)
  if (hasAll && isCutOff) return ['cut off', 'bad', 'spare']
  // An owner without a majority has its keys, but cannot serve them.
  if (isMember && id === members[0]) return ['owner', 'bad', 'held']
  if (isMember) return isNew ? ['new replica', hasAll ? 'ok' : 'fg-2', 'held'] : ['replica', 'fg-2', 'held']
  if (!hasAll) {
    if (keys?.holders?.some((nodes) => nodes.includes(id)) === true) return ['', 'fg-3', 'spare']
    // The nodes before the range have no part in it, and their space holds its name.
    if (indexOf(narration, id) < rangeEndColumn(narration)) return ['', 'fg-3', null]
    return [onMachineOf !== undefined ? 'same machine' : state === 'leaving' ? state : 'no copy', 'fg-3', 'absent']
  }
  if (state === 'leaving') return [state, 'fg-3', 'spare']
  const isOverlapping = narration.isOverlapping === true
  if (!isOverlapping && id === narration.subject && narration.hasOldCopy) return ['old copy', 'fg-3', 'spare']
  if (isSpare(narration, id)) return ['spare copy', 'fg-3', 'spare']
  return isOverlapping ? ['copy', 'fg-2', 'spare'] : ['new copy', 'move', 'fresh']
}

/** Votes that cannot make a majority decide nothing by their number, so they are not shown. */
function shownVotes({ votes, beat, servingSide, waived = [] }: Narration): Narration['votes'] {
  const isShown = beat.kind === 'voting' ? servingSide !== null : beat.kind === 'owner' && waived.length === 0
  return isShown ? votes : null
}

function arrowsOf(narration: Narration): Arrow[] {
  return narration.pointers
    .flatMap(({ node, kind, target, isStale, isPadding }) => {
      const from = indexOf(narration, node)
      const change = narration.changes.find((one) => one.node === node && one.kind === kind)
      const label = isStale && narration.beat.kind === 'stale' ? 'stale' : kind
      const arrow = (to: Id | undefined, state: Arrow['state']): Arrow[] => {
        if (to === undefined || to === node) return []
        const at = indexOf(narration, to)
        const side = kind === 'successor' ? 'above' : 'below'
        const failure = failureOf(narration, node, to)
        const isShown = at >= 0 && (kind === 'successor' ? at > from : at < from)
        if (!isShown) return state === 'old' ? [] : [{ from, to: from, label, side, state, outside: to }]
        if (failure !== null) return [{ from, to: at, label: failure, side, state: 'failed' }]
        return [{ from, to: at, label: state === 'old' ? '' : label, side, state }]
      }
      const old = arrow(change?.replaced, 'old')
      return isPadding === true ? old : [...old, ...arrow(target, isStale ? 'stale' : change ? 'new' : 'steady')]
    })
    .map(withSharedLabel)
}

/** Long arrows to one node run side by side, so their equal labels would overlap. The shortest keeps its label. */
function withSharedLabel(arrow: Arrow, _: number, all: readonly Arrow[]): Arrow {
  const lengthOf = ({ from, to }: Arrow): number => Math.abs(to - from)
  const alike = all.filter(({ to, side, label }) => to === arrow.to && side === arrow.side && label === arrow.label)
  return alike.some((one) => lengthOf(one) > 1 && lengthOf(one) < lengthOf(arrow)) ? { ...arrow, label: '' } : arrow
}

/** What became of the calls from `from` to `to`, if the beat is about their failure. */
function failureOf({ beat, nodes }: Narration, from: Id, to: Id): string | null {
  if (beat.node !== from) return null
  if (beat.kind === 'timeout' && beat.peer === to) return beat.count ? plural(beat.count, 'timeout') : 'timeout'
  if (beat.dropped !== to) return null
  if (beat.kind === 'refused') return 'refused'
  const [caller, callee] = [from, to].map((id) => nodes.find((node) => node.id === id))
  // Any other node may have refused before the narration began, or have said that it leaves.
  const isSilent = callee?.state === 'hung' || (callee?.state === 'running' && callee.side !== caller?.side)
  return isSilent ? 'timeout' : 'skipped'
}

/** The successor list of a node that has just passed over its successor. */
function listOf({ beat: { kind, node, peer, list, count: timeouts = 0 } }: Narration): IdList | null {
  if (list === undefined) return null
  const at = list.indexOf(peer ?? node)
  const entries = list.slice(0, at < 0 ? undefined : Math.max(4, at + 2))
  return {
    title: `Successor list of ${nodeLabel(node)}${kind === 'skipping' && timeouts > 0 ? `, after ${plural(timeouts, 'timeout')}` : ''}`,
    entries: entries.map((id, i) => ({ node: id, state: at < 0 || i < at ? 'old' : i === at ? 'new' : 'steady' }))
  }
}

function notesOf(narration: Narration): RangeNotes {
  const { keys, nodes, servingSide } = narration
  const cuts = nodes.flatMap(({ side }, i) => (i > 0 && side !== nodes[i - 1]?.side ? [i] : []))
  if (keys === null) return { cuts }
  const isLost = areKeysLost(narration)
  const { total } = keys
  return {
    cuts,
    keys: {
      title: titleOf(keys, isLost),
      arc: arcLabel(...markedRange(narration)),
      total,
      isLost,
      serving: nodes.map(({ side }) => side === servingSide)
    },
    ...tallyOf(narration),
    ...(narration.waitedMs === undefined ? {} : { wait: `waited ${(narration.waitedMs / 1000).toFixed(1)} s` })
  }
}

function titleOf({ total, whole, wholeRange }: NarrationKeys, isLost: boolean): string {
  if (whole !== undefined && wholeRange !== undefined) return `${count(total)} of ${plural(whole, 'key')}`
  return total === 0 ? 'No keys in' : `${plural(total, 'key')} ${isLost ? 'lost' : 'in'}`
}

/** The count of the votes, and at the end that of the copies. */
function tallyOf(narration: Narration): Pick<RangeNotes, 'agreement' | 'tone'> {
  const { beat, members, survivors, waived = [] } = narration
  const votes = shownVotes(narration)
  if (votes !== null) {
    const [voters, word] =
      votes.accepted.length > 0 ? [votes.accepted.length, 'agree'] : [votes.promised.length, 'ready']
    return { agreement: `${voters} of ${votes.of} ${word}`, tone: voters >= majorityOf(votes.of) ? 'ok' : 'fg-2' }
  }
  const lacksMajority =
    beat.kind === 'voting' ? narration.servingSide === null : beat.kind === 'owner' && waived.length > 0
  if (lacksMajority && !areKeysLost(narration) && members.length > 0) return { agreement: 'no majority', tone: 'warn' }
  const held = members.filter((id) => survivors.includes(id)).length
  const isSafe = beat.kind === 'done' && servingOwner(narration) !== null && held > 0 && keyCount(narration) > 0
  return isSafe ? { agreement: plural(held, 'copy', 'copies'), tone: 'ok' } : {}
}
