/**
 * The caption under the ring: what just happened and why, in a sentence or two. The window folds events into narratives
 * (`narrativesAfter`) and shows the caption of the last one; `[` and `]` step through them. A caption links to the
 * moment `seq`, `atMs`. If it is too long, `follows` is dropped first, then `why`. A caption depends only on its
 * narrative, never on the current ring, so a replay shows the same text.
 */
import { type Id, keyLabel, nodeLabel } from './ids'
import type { LookupView } from './model'
import { SERVICE_WORDS } from './services'
import type { Newcomer, Narrative } from './narrative'
import { plural, seconds, shortTime } from './util/words'

export interface Caption {
  seq: number
  atMs: number
  /** What happened, as a full sentence. Shown in bold. */
  what: string
  /** The reason or the progress; may be empty. */
  why: string
  /** The consequence. */
  follows: string
  /** The nodes that it is about. */
  nodes: Id[]
}

type NarrativeOf<K extends Narrative['kind']> = Extract<Narrative, { kind: K }>
type Words = Omit<Caption, 'seq' | 'atMs'>

/** Turns a narrative into text. */
export function captionOf(narrative: Narrative): Caption {
  const { seq, atMs } = narrative
  return { seq, atMs, ...wordsOf(narrative) }
}

function wordsOf(narrative: Narrative): Words {
  switch (narrative.kind) {
    case 'join': {
      const [first, ...others] = narrative.newcomers
      return first === undefined || others.length > 0 ? joins(narrative.newcomers) : join(first)
    }
    case 'crashed':
      return { ...crash(narrative), nodes: [narrative.node] }
    case 'hung':
      return { ...hang(narrative), nodes: [narrative.node] }
    case 'leaving':
      return { ...leave(narrative), nodes: [narrative.node] }
    case 'split':
      return split(narrative)
    case 'keys':
      return { ...keysPut(narrative), nodes: [] }
    case 'request':
      return request(narrative)
    case 'service':
      return service(narrative)
  }
}

function service({ nodes, event }: NarrativeOf<'service'>): Words {
  const { node, service: name, what, facts } = event
  const action = SERVICE_WORDS[name].describe(what, facts, nodeLabel)
  const others = nodes.length === 1 ? '' : `So did ${plural(nodes.length - 1, 'other node')}.`
  return { what: `${nodeLabel(node)} ${action}.`, why: others, follows: '', nodes: [...nodes] }
}

const keysOf = (keys: number): string => (keys === 1 ? 'its key' : `its ${plural(keys, 'key')}`)

function join({ node, state, reason, owned, copies }: Newcomer): Words {
  const name = nodeLabel(node)
  const nodes = owned === null ? [node] : [node, owned.from]
  if (state === 'failed') return { what: `${name} could not join.`, why: punctuated(reason ?? ''), follows: '', nodes }
  if (state === 'joining') {
    const why =
      owned === null
        ? 'It is finding its position and its neighbours.'
        : `${owned.moved} of ${plural(owned.total, 'key')} ${owned.total === 1 ? 'has' : 'have'} arrived; ${nodeLabel(owned.from)} still serves them.`
    return { what: `${name} is joining.`, why, follows: '', nodes }
  }
  if (owned === null || owned.total === 0)
    return { what: `${name} joined.`, why: 'Its range holds no keys.', follows: copied(copies), nodes }
  const { total, ringKeys } = owned
  const of = ringKeys === undefined || ringKeys < total ? '' : ` of ${ringKeys.toLocaleString('en-US')}`
  const share = of === '' ? plural(total, 'key') : `${total.toLocaleString('en-US')}${of} keys`
  const why = `${share} ${total === 1 ? 'belongs' : 'belong'} to it now; before, ${nodeLabel(owned.from)} owned ${total === 1 ? 'it' : 'them'}.`
  return { what: `${name} joined.`, why, follows: copied(copies), nodes }
}

const copied = (copies: number): string =>
  copies === 0 ? '' : `It also keeps copies of ${plural(copies, 'key')} that other nodes own.`

function joins(newcomers: readonly Newcomer[]): Words {
  const nodes = newcomers.map(({ node }) => node)
  const count = (state: Newcomer['state']): number => newcomers.filter((one) => one.state === state).length
  const failed = count('failed') === 0 ? '' : `${plural(count('failed'), 'node')} could not join.`
  if (count('joining') > 0) {
    const why = `${count('in')} of ${nodes.length} ${count('in') === 1 ? 'has' : 'have'} joined.`
    return { what: `${plural(nodes.length, 'node')} are joining.`, why, follows: failed, nodes }
  }
  const moved = newcomers.reduce((sum, { owned }) => sum + (owned?.total ?? 0), 0)
  const why = moved === 0 ? '' : `${plural(moved, 'key')} changed owner.`
  return { what: `${plural(count('in'), 'node')} joined.`, why, follows: failed, nodes }
}

type Gone = NarrativeOf<'crashed' | 'hung' | 'leaving'>
type Phrases = Omit<Words, 'nodes'>

function crash({ node, atMs, keys, noticedAtMs, heir, lost }: Gone): Phrases {
  const what = `${nodeLabel(node)} crashed.`
  if (noticedAtMs === null && heir === null) return { what, why: 'Its neighbours have not noticed yet.', follows: '' }
  const noticed = noticedAtMs === null ? '' : `Its neighbours noticed ${after(noticedAtMs - atMs)}`
  if (heir === null)
    return {
      what,
      why: `${noticed}; no node serves ${keys === null ? 'its keys' : keysOf(keys)} yet.`,
      follows: lossOf(lost)
    }
  const taken = `${nodeLabel(heir)} took over ${keys === null || keys === 0 || lost >= keys ? 'its range' : keysOf(keys - lost)}.`
  const repair = noticed === '' ? taken : `${noticed}, and ${taken}`
  // A loss matters most, so it goes in `why`, which survives when space is short.
  if (lost > 0) return { what, why: lossOf(lost), follows: repair }
  return { what, why: repair, follows: keys === 0 ? '' : 'No keys are lost.' }
}

const after = (ms: number): string => (ms < 50 ? 'at once' : `in ${seconds(ms)}`)

function lossOf(lost: number): string {
  if (lost === 0) return ''
  return `${plural(lost, 'key')} ${lost === 1 ? 'is' : 'are'} lost: no other node had ${lost === 1 ? 'it' : 'them'}.`
}

function hang({ node, atMs, sinceMs, noticedAtMs, heir, lost, end }: Gone): Phrases {
  const name = nodeLabel(node)
  const what = `${name} hung.`
  if (end === 'back') {
    const follows = heir === null ? '' : `${nodeLabel(heir)} gives its keys back.`
    return { what: `${name} answers again.`, why: `It was hung for ${seconds(atMs - sinceMs)}.`, follows }
  }
  const heirs = heir === null ? '' : `, and ${nodeLabel(heir)} serves its keys`
  const silence =
    noticedAtMs === null
      ? 'It accepts calls but never answers; no node has noticed.'
      : `Its peers gave up after ${seconds(noticedAtMs - atMs)} of silence${heirs}.`
  if (lost === 0) return { what, why: silence, follows: '' }
  // As after a crash, the keys go in `why`, which survives when space is short.
  const out = `${plural(lost, 'key')} ${lost === 1 ? 'is' : 'are'} unreachable until it resumes.`
  return { what, why: out, follows: silence }
}

function leave({ node, keys, heir, lost, end }: Gone): Phrases {
  const name = nodeLabel(node)
  if (end === 'back') return { what: `${name} stays.`, why: 'It could not hand over all its keys.', follows: '' }
  const mine = keys === null || keys === 0 ? 'its range' : keysOf(keys)
  if (end === null) return { what: `${name} is leaving.`, why: `It hands over ${mine} first.`, follows: '' }
  const why = heir === null ? '' : `It handed ${mine} to ${nodeLabel(heir)}.`
  return { what: `${name} left.`, why, follows: lost > 0 ? lossOf(lost) : keys === 0 ? '' : 'No keys are lost.' }
}

/** "7 nodes cannot reach 9", "3 groups of nodes cannot reach each other". */
export function splitWords(sides: readonly (readonly Id[])[]): string {
  const [first, second, ...more] = [...sides].sort((a, b) => a.length - b.length)
  if (first === undefined || second === undefined) return ''
  if (more.length > 0) return `${sides.length} groups of nodes cannot reach each other`
  return `${plural(first.length, 'node')} cannot reach ${second.length}`
}

function split({ sides, sinceMs, healedAtMs, wholeAtMs }: NarrativeOf<'split'>): Words {
  const nodes = sides.flat()
  if (healedAtMs === null) {
    const follows = 'A key can be written where its owner, or most of its copies, can be reached.'
    return { what: `Partition: ${splitWords(sides)}.`, why: 'No messages pass between them.', follows, nodes }
  }
  const why = `It lasted ${seconds(healedAtMs - sinceMs)}.`
  const follows =
    wholeAtMs === null
      ? 'The sides are merging and comparing their keys.'
      : `All ${nodes.length} nodes were one ring again ${seconds(wholeAtMs - healedAtMs)} later.`
  return { what: 'The partition healed.', why, follows, nodes }
}

function keysPut({ keys, copies }: NarrativeOf<'keys'>): Phrases {
  const what = `${plural(keys, 'key')} ${keys === 1 ? 'was' : 'were'} stored.`
  const next = copies === 2 ? 'next one' : `next ${(NUMBERS[copies - 1] ?? String(copies - 1)).toLowerCase()}`
  const why =
    copies === 1
      ? 'Each is on its owner: the first node at or after its position.'
      : `Each is on ${(NUMBERS[copies] ?? String(copies)).toLowerCase()} nodes: its owner and the ${next}.`
  return { what, why, follows: '' }
}

const NUMBERS = ['No', 'One', 'Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine', 'Ten']
/** Longer keys are truncated. */
const MOST_KEY = 32

function request({ lookup, writtenAtMs }: NarrativeOf<'request'>): Words {
  const { op, key, target, origin, path, tookMs, owner, ok, result, stopped } = lookup
  const name = key === null ? keyLabel(target) : key.length > MOST_KEY ? `${key.slice(0, MOST_KEY)}…` : key
  const nodes = [...new Set([origin, ...path.map(({ to }) => to)])]
  if (!ok || owner === null) {
    const verb = op.charAt(0).toUpperCase() + op.slice(1)
    if (stopped === undefined) return { what: `${verb} ${name} failed.`, why: punctuated(result), follows: '', nodes }
    return {
      what: `${verb} ${name} stopped at ${nodeLabel(stopped.at)}.`,
      why: stopped.why,
      follows: stopped.help,
      nodes
    }
  }
  const contacted = new Set(path.map(({ to }) => to)).size
  const why =
    contacted === 0
      ? `${nodeLabel(owner)} answered locally, in ${shortTime(tookMs)}.`
      : `${NUMBERS[contacted] ?? contacted} ${contacted === 1 ? 'node was' : 'nodes were'} asked, in ${shortTime(tookMs)}.`
  if (result === 'not found')
    return {
      what: `${name} was not found.`,
      why: `Its owner, ${nodeLabel(owner)}, has no such key.`,
      follows: '',
      nodes
    }
  const what =
    op === 'lookup' ? `${name} belongs to ${nodeLabel(owner)}.` : `${name} was ${result} at ${nodeLabel(owner)}.`
  const copies = copiesOf(lookup, writtenAtMs)
  return copies === '' ? { what, why, follows: '', nodes } : { what, why: copies, follows: why, nodes }
}

/** Says whether all replicas have a write, and when the last one got it. */
function copiesOf({ copies, atMs, tookMs }: LookupView, writtenAtMs: readonly number[]): string {
  if (copies === undefined || copies.of < 2) return ''
  const { held, of } = copies
  const last = [...writtenAtMs].sort((a, b) => a - b)[of - 2]
  if (held >= of || (last !== undefined && last <= atMs + tookMs))
    return `All ${of} copies were written before the reply.`
  if (last === undefined) return `${held} of ${of} copies were written before the reply; the others follow.`
  return `${held} of ${of} copies were written before the reply, and the last ${shortTime(last - atMs - tookMs)} later.`
}

/** Shortens the ids in a text to 4 digits. */
export const withShortIds = (text: string): string => text.replace(/\b[0-9a-f]{16,40}\b/g, nodeLabel)

/** Turns a message into a sentence: capitalized, with a full stop and 4-digit ids. */
function punctuated(message: string): string {
  if (message === '') return ''
  const short = withShortIds(message)
  return `${short.charAt(0).toUpperCase()}${short.slice(1)}${/[.!?]$/.test(short) ? '' : '.'}`
}
