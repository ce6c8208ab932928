/**
 * The caption under the ring: what just happened, and why, in a plain sentence or two. A window folds the events that it gets
 * into stories (`narrativesAfter`, batch by batch, or once over the events of a moment that it went back to) and shows the
 * caption of the last one; `[` and `]` walk through all. `seq` and `atMs` are the moment that its time links to. Where it is too
 * long, `follows` goes first, then `why`. Nothing here looks at the ring: who tells a story again tells the same.
 */
import { type Id, shortId } from './ids'
import type { LookupView } from './model'
import { SERVICE_WORDS } from './services'
import type { Newcomer, Narrative } from './narrative'
import { plural, seconds, shortTime } from './util/words'

export interface Caption {
  seq: number
  atMs: number
  /** What happened, a whole sentence: the bold part. */
  what: string
  /** Why, or how far it is; empty where there is nothing to say. */
  why: string
  /** What follows from it. */
  follows: string
  /** Whom it is about. */
  nodes: Id[]
}

type NarrativeOf<K extends Narrative['kind']> = Extract<Narrative, { kind: K }>
type Words = Omit<Caption, 'seq' | 'atMs'>

/** A story in words. */
export function captionOf(story: Narrative): Caption {
  const { seq, atMs } = story
  return { seq, atMs, ...wordsOf(story) }
}

function wordsOf(story: Narrative): Words {
  switch (story.kind) {
    case 'join': {
      const [first, ...others] = story.newcomers
      return first === undefined || others.length > 0 ? joins(story.newcomers) : join(first)
    }
    case 'crashed':
      return { ...crash(story), nodes: [story.node] }
    case 'hung':
      return { ...freeze(story), nodes: [story.node] }
    case 'leaving':
      return { ...leave(story), nodes: [story.node] }
    case 'split':
      return split(story)
    case 'keys':
      return { ...keysPut(story), nodes: [] }
    case 'request':
      return request(story)
    case 'service':
      return service(story)
  }
}

function service({ nodes, event: told }: NarrativeOf<'service'>): Words {
  const { node, service: name, what, facts } = told
  const said = SERVICE_WORDS[name].describe(what, facts, shortId)
  const others = nodes.length === 1 ? '' : `So did ${plural(nodes.length - 1, 'other node')}.`
  return { what: `${shortId(node)} ${said}.`, why: others, follows: '', nodes: [...nodes] }
}

const keysOf = (keys: number): string => (keys === 1 ? 'its key' : `its ${plural(keys, 'key')}`)

function join({ node, state, reason, owned, copies }: Newcomer): Words {
  const name = shortId(node)
  const nodes = owned === null ? [node] : [node, owned.from]
  if (state === 'failed') return { what: `${name} could not join.`, why: sentence(reason ?? ''), follows: '', nodes }
  if (state === 'joining') {
    const why =
      owned === null
        ? 'It looks for its place and learns who its neighbours are.'
        : `${owned.moved} of ${plural(owned.total, 'key')} ${owned.total === 1 ? 'has' : 'have'} arrived; ${shortId(owned.from)} still answers for them.`
    return { what: `${name} is joining.`, why, follows: '', nodes }
  }
  if (owned === null || owned.total === 0)
    return { what: `${name} joined.`, why: 'No key lies on its stretch of the ring.', follows: copied(copies), nodes }
  const { total, ringKeys } = owned
  const of = ringKeys === undefined || ringKeys < total ? '' : ` of ${ringKeys.toLocaleString('en-US')}`
  const share = of === '' ? plural(total, 'key') : `${total.toLocaleString('en-US')}${of} keys`
  const why = `${share} ${total === 1 ? 'belongs' : 'belong'} to it now; before, ${shortId(owned.from)} owned ${total === 1 ? 'it' : 'them'}.`
  return { what: `${name} joined.`, why, follows: copied(copies), nodes }
}

const copied = (copies: number): string =>
  copies === 0 ? '' : `It also keeps copies of ${plural(copies, 'key')} that other nodes own.`

function joins(newcomers: readonly Newcomer[]): Words {
  const nodes = newcomers.map(({ node }) => node)
  const count = (state: Newcomer['state']): number => newcomers.filter((one) => one.state === state).length
  const failed = count('failed') === 0 ? '' : `${plural(count('failed'), 'node')} could not join.`
  if (count('joining') > 0) {
    const why = `${count('in')} of ${nodes.length} have their place.`
    return { what: `${plural(nodes.length, 'node')} are joining.`, why, follows: failed, nodes }
  }
  const moved = newcomers.reduce((sum, { owned }) => sum + (owned?.total ?? 0), 0)
  const why = moved === 0 ? '' : `${plural(moved, 'key')} changed ${moved === 1 ? 'its' : 'their'} owner.`
  return { what: `${plural(count('in'), 'node')} joined.`, why, follows: failed, nodes }
}

type Gone = NarrativeOf<'crashed' | 'hung' | 'leaving'>
type Said = Omit<Words, 'nodes'>

function crash({ node, atMs, keys, noticedAtMs, heir, lost }: Gone): Said {
  const what = `${shortId(node)} crashed.`
  if (noticedAtMs === null && heir === null) return { what, why: 'Its neighbours have not noticed yet.', follows: '' }
  const noticed = noticedAtMs === null ? '' : `Its neighbours noticed ${after(noticedAtMs - atMs)}`
  if (heir === null)
    return {
      what,
      why: `${noticed}; nobody answers for ${keys === null ? 'its keys' : keysOf(keys)} yet.`,
      follows: lossOf(lost)
    }
  const taken = `${shortId(heir)} took over ${keys === null || keys === 0 || lost >= keys ? 'its place' : keysOf(keys - lost)}.`
  const repair = noticed === '' ? taken : `${noticed}, and ${taken}`
  // A loss is what matters most: it stays where there is room for little.
  if (lost > 0) return { what, why: lossOf(lost), follows: repair }
  return { what, why: repair, follows: keys === 0 ? '' : 'No key is lost.' }
}

const after = (ms: number): string => (ms < 50 ? 'at once' : `in ${seconds(ms)}`)

function lossOf(lost: number): string {
  if (lost === 0) return ''
  return `${plural(lost, 'key')} ${lost === 1 ? 'is' : 'are'} lost: no other node had ${lost === 1 ? 'it' : 'them'}.`
}

function freeze({ node, atMs, sinceMs, noticedAtMs, heir, lost, end }: Gone): Said {
  const name = shortId(node)
  const what = `${name} froze.`
  if (end === 'back') {
    const follows = heir === null ? '' : `${shortId(heir)} gives its keys back.`
    return { what: `${name} answers again.`, why: `It was frozen for ${seconds(atMs - sinceMs)}.`, follows }
  }
  const heirs = heir === null ? '' : `, and ${shortId(heir)} answers in its place`
  const silence =
    noticedAtMs === null
      ? 'It takes calls and never answers; nobody has noticed yet.'
      : `The others gave it up after ${seconds(noticedAtMs - atMs)} of silence${heirs}.`
  if (lost === 0) return { what, why: silence, follows: '' }
  // As after a crash, the keys stay where there is room for little.
  const out = `${plural(lost, 'key')} ${lost === 1 ? 'is' : 'are'} out of reach until it is back.`
  return { what, why: out, follows: silence }
}

function leave({ node, keys, heir, lost, end }: Gone): Said {
  const name = shortId(node)
  if (end === 'back') return { what: `${name} stays.`, why: 'It could not hand over all that it holds.', follows: '' }
  const mine = keys === null || keys === 0 ? 'its place' : keysOf(keys)
  if (end === null) return { what: `${name} is leaving.`, why: `First it hands ${mine} over.`, follows: '' }
  const why = heir === null ? '' : `First it gave ${mine} to ${shortId(heir)}.`
  return { what: `${name} left.`, why, follows: lost > 0 ? lossOf(lost) : keys === 0 ? '' : 'No key is lost.' }
}

/** "7 nodes cannot reach 9", "3 sides cannot reach each other". */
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
    return { what: `Split: ${splitWords(sides)}.`, why: 'Nothing gets across the cut between them.', follows, nodes }
  }
  const why = `It lasted ${seconds(healedAtMs - sinceMs)}.`
  const follows =
    wholeAtMs === null
      ? 'The sides find each other and compare what they hold.'
      : `All ${nodes.length} nodes were one ring again ${seconds(wholeAtMs - healedAtMs)} later.`
  return { what: 'The split is healed.', why, follows, nodes }
}

function keysPut({ keys, copies }: NarrativeOf<'keys'>): Said {
  const what = `${plural(keys, 'key')} ${keys === 1 ? 'was' : 'were'} put.`
  const next = copies === 2 ? 'next one' : `next ${(NUMBERS[copies - 1] ?? String(copies - 1)).toLowerCase()}`
  const why =
    copies === 1
      ? 'Each lies on its owner: the first node at its place or after it.'
      : `Each lies on ${(NUMBERS[copies] ?? String(copies)).toLowerCase()} nodes: its owner and the ${next}.`
  return { what, why, follows: '' }
}

const NUMBERS = ['No', 'One', 'Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine', 'Ten']
/** Characters of a key in a sentence. */
const MOST_KEY = 32

function request({ lookup, writtenAtMs }: NarrativeOf<'request'>): Words {
  const { op, key, target, origin, path, tookMs, owner, ok, result, stopped } = lookup
  const name = key === null ? shortId(target) : key.length > MOST_KEY ? `${key.slice(0, MOST_KEY)}…` : key
  const nodes = [...new Set([origin, ...path.map(({ to }) => to)])]
  if (!ok || owner === null) {
    const verb = op.charAt(0).toUpperCase() + op.slice(1)
    if (stopped === undefined) return { what: `${verb} ${name} failed.`, why: sentence(result), follows: '', nodes }
    return {
      what: `${verb} ${name} stopped at ${shortId(stopped.at)}.`,
      why: stopped.why,
      follows: stopped.help,
      nodes
    }
  }
  const asked = new Set(path.map(({ to }) => to)).size
  const why =
    asked === 0
      ? `${shortId(owner)} answered by itself, in ${shortTime(tookMs)}.`
      : `${NUMBERS[asked] ?? asked} ${asked === 1 ? 'node was' : 'nodes were'} asked, in ${shortTime(tookMs)}.`
  if (result === 'not found')
    return {
      what: `${name} was not found.`,
      why: `${shortId(owner)} owns it, and has no such key.`,
      follows: '',
      nodes
    }
  const what = op === 'lookup' ? `${name} belongs to ${shortId(owner)}.` : `${name} was ${result} at ${shortId(owner)}.`
  const copies = copiesOf(lookup, writtenAtMs)
  return copies === '' ? { what, why, follows: '', nodes } : { what, why: copies, follows: why, nodes }
}

/** Whether all copies of a write are there, and when the last of them was. */
function copiesOf({ copies, atMs, tookMs }: LookupView, writtenAtMs: readonly number[]): string {
  if (copies === undefined || copies.of < 2) return ''
  const { held, of } = copies
  const last = [...writtenAtMs].sort((a, b) => a - b)[of - 2]
  if (held >= of || (last !== undefined && last <= atMs + tookMs))
    return `All ${of} copies were there when it answered.`
  if (last === undefined) return `${held} of ${of} copies were there when it answered; the others follow.`
  return `${held} of ${of} copies were there when it answered, and the last ${shortTime(last - atMs - tookMs)} later.`
}

/** A text with ids of 4 digits, as sentences name them. */
export const withShortIds = (text: string): string => text.replace(/\b[0-9a-f]{16,40}\b/g, shortId)

/** A message as a sentence: with a capital, a full stop, and ids of 4 digits. */
function sentence(message: string): string {
  if (message === '') return ''
  const short = withShortIds(message)
  return `${short.charAt(0).toUpperCase()}${short.slice(1)}${/[.!?]$/.test(short) ? '' : '.'}`
}
