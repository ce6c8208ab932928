/**
 * Runs what a lesson does, and measures what came of it: over any door to a lab, so that the window and the tests run the
 * same lessons on real nodes. No answer is written down: each is what the ring did.
 */
import type { KeyRow } from '../api/responses'
import type { CommandName, Reply, Request, Responses } from '../api/contract'
import { shortId, type Id } from '../ids'
import { type Lesson, type LessonAct, type LessonNode, type Question, wholeId } from './lesson'
import { type Order, partsOf, placed } from '../services'
import { roundsOf, type SearchView } from '../services/kademlia'
import { isRingBehind, LIVE_STATES, type LookupView, type NodeView } from '../model'
import { leaderOf } from '../services/raft-members'

/** The way to a lab, and to time. */
export interface LessonIo {
  call<C extends CommandName>(command: C, request: Request<C>): Promise<Reply<C>>
  sleep(ms: number): Promise<void>
}

/** What the acts of a frame did to the ring. */
export interface Measured {
  /** The last lookup or request of the acts. */
  lookup: LookupView | null
  /** Numbers and nodes by the names that questions and texts use. */
  numbers: Readonly<Record<string, number>>
  nodes: Readonly<Record<string, Id>>
  /** Keys that have another owner than before. */
  movedKeys: readonly string[]
  /** What the window should show selected: a node or a key. */
  show: { node: Id } | { key: string; id: Id } | null
}

/** What somebody answered. */
export type Guess =
  | { kind: 'place'; id: Id }
  | { kind: 'node'; id: Id }
  | { kind: 'number'; value: number }
  | { kind: 'keys'; keys: readonly string[] }
  | { kind: 'choice'; option: number }

/** How a guess compares with what happened; `truth` says it in words. */
export interface Verdict {
  isRight: boolean
  truth: string
  /** The place or node that was right, for the picture. */
  at: Id | null
}

/** Why a lesson could not go on. */
export class LessonError extends Error {
  override name = 'LessonError'
}

const WAIT_MS = 30_000
const POLL_MS = 60
const PUTS_AT_ONCE = 8

async function told<C extends CommandName>(io: LessonIo, command: C, request: Request<C>): Promise<Responses[C]> {
  const reply = await io.call(command, request)
  if (!reply.ok) throw new LessonError(reply.error.message)
  return reply.value
}

/** Sets the lab's ring aside, and starts the lesson's in its place. Throws LessonError when the lab refuses. */
export async function startLessonRing(io: LessonIo, { ring }: Lesson): Promise<void> {
  // What the lab keeps copies of is another matter.
  await told(io, 'lab.reset', { confirm: true, replicas: ring.copies, aside: true })
  await told(io, 'fault.clear', {})
  await told(io, 'clock.set', { rate: 1, paused: false })
  const ids = ring.nodes.map(wholeId)
  await told(io, 'lab.start', { count: ids.length / ring.places, places: ring.places, ids })
  await waitFor(io, 'ideal')
  const keys = keysOf(ring.keys)
  for (let at = 0; at < keys.length; at += PUTS_AT_ONCE)
    await Promise.all(
      keys
        .slice(at, at + PUTS_AT_ONCE)
        .map((key) => told(io, 'key.put', { key, value: { encoding: 'utf8', data: `value of ${key}` } }))
    )
  await waitFor(io, 'settled')
}

const keysOf = (keys: number | readonly string[]): readonly string[] =>
  typeof keys === 'number' ? Array.from({ length: keys }, (_, i) => `user:${String(i + 1).padStart(4, '0')}`) : keys

async function waitFor(io: LessonIo, goal: 'ideal' | 'settled' | 'leader'): Promise<void> {
  for (let waitedMs = 0; waitedMs < WAIT_MS; waitedMs += POLL_MS) {
    const { health, nodes, copies } = await told(io, 'lab.state', {})
    if (goal === 'leader' && leaderOf(nodes) !== null) return
    const isThere = health.level !== 'healing' && health.level !== 'starting' && !health.behind.some(isRingBehind)
    const isApart = !health.predicates.some(({ name, level }) => name === 'M1' && level !== 'holds')
    const isSettled = health.behind.length === 0 && (copies?.short ?? 0) === 0 && isApart
    if (goal !== 'leader' && isThere && health.joining === 0 && (goal === 'ideal' || isSettled)) return
    await io.sleep(POLL_MS)
  }
  throw new LessonError(`${goal === 'leader' ? 'nobody leads' : `ring is not ${goal}`} after ${WAIT_MS / 1000} s`)
}

interface Census {
  nodes: readonly NodeView[]
  rows: readonly KeyRow[]
  lost: number
  behind: number
}

async function census(io: LessonIo): Promise<Census> {
  const { nodes, health } = await told(io, 'lab.state', {})
  const { rows } = await told(io, 'key.list', { limit: 1000 })
  return { nodes, rows, lost: health.lostKeys, behind: health.behind.filter(isRingBehind).length }
}

/** What has been done in a lesson so far, for names such as `$owner`. */
export interface Course {
  picked: Id | null
  lookup: LookupView | null
  newest: Id | null
}

/** The course of a lesson that begins. */
export const newCourse = (): Course => ({ picked: null, lookup: null, newest: null })

/** Does the acts one after the other and measures what changed. `course` learns of it. Throws LessonError. */
export async function runActs(io: LessonIo, acts: readonly LessonAct[], course: Course): Promise<Measured> {
  const before = await census(io)
  let lookup: LookupView | null = null
  let show: Measured['show'] = null
  let accepted: number | null = null
  let search: SearchView | null = null
  for (const one of acts) {
    const done = await doAct(io, one, course)
    lookup = done.lookup ?? lookup
    show = done.show ?? show
    accepted = done.accepted ?? accepted
    search = done.search ?? search
    course.lookup = lookup ?? course.lookup
  }
  const after = await census(io)
  return measure(before, after, { lookup, show, accepted, search, newest: course.newest })
}

interface Done {
  lookup?: LookupView
  show?: Measured['show']
  accepted?: number
  search?: SearchView
}

async function doAct(io: LessonIo, one: LessonAct, course: Course): Promise<Done> {
  const nodeOf = async (name: LessonNode): Promise<Id> => resolve(io, name, course)
  switch (one.do) {
    case 'add': {
      const { node } = await told(io, 'node.add', { id: wholeId(one.id) })
      course.newest = node.id
      return { show: { node: node.id } }
    }
    case 'crash':
      await told(io, 'node.crash', { node: await nodeOf(one.node) })
      return {}
    case 'crash-machine':
      await told(io, 'node.bulk', { act: 'crash', nodes: [one.machine], confirm: true })
      return {}
    case 'leave': {
      const { unfinished } = await told(io, 'node.leave', { node: await nodeOf(one.node) })
      if (unfinished !== undefined) throw new LessonError(`node did not leave: ${unfinished.reason}`)
      return {}
    }
    case 'restart':
    case 'hang':
    case 'resume':
      await told(io, `node.${one.do}`, { node: await nodeOf(one.node) })
      return {}
    case 'put':
    case 'get':
    case 'lookup':
    case 'lookup-far':
      return { lookup: await look(io, one, course) }
    case 'try-put': {
      const origins = await Promise.all(one.from.map(nodeOf))
      const value = { encoding: 'utf8', data: one.value } as const
      const replies = await Promise.all(origins.map((from) => io.call('key.put', { key: one.key, value, from })))
      return { accepted: replies.filter(({ ok }) => ok).length }
    }
    case 'pause':
    case 'resume-clock':
      await told(io, 'clock.set', { paused: one.do === 'pause' })
      return {}
    case 'step':
      await told(io, 'clock.step', {})
      return {}
    case 'fault':
      await told(io, 'fault.preset', { preset: one.preset, nodes: await Promise.all(one.nodes.map(nodeOf)) })
      return {}
    case 'turn-clock': {
      const clock = { kind: 'clock', nodes: await nodeOf(one.node), offsetMs: one.ms } as const
      await told(io, 'fault.set', { faults: [clock] })
      return {}
    }
    case 'order':
      return giveOrder(io, one, nodeOf)
    case 'mend':
      await told(io, 'fault.clear', {})
      return {}
    case 'wait':
      await waitFor(io, one.for)
      return {}
    case 'select':
      return { show: { node: await nodeOf(one.node) } }
    case 'select-key': {
      const { target } = await told(io, 'key.lookup', { key: one.key })
      return { show: { key: one.key, id: target } }
    }
  }
}

type Look = Extract<LessonAct, { do: 'put' | 'get' | 'lookup' | 'lookup-far' }>

async function look(io: LessonIo, one: Look, course: Course): Promise<LookupView> {
  if (one.do === 'lookup-far') return farthest(io, one.key)
  const where = { key: one.key, ...(one.from === undefined ? {} : { from: await resolve(io, one.from, course) }) }
  if (one.do === 'put') {
    const ttl = one.ttlSeconds === undefined ? {} : { ttlSeconds: one.ttlSeconds }
    return told(io, 'key.put', { ...where, ...ttl, value: { encoding: 'utf8', data: one.value } })
  }
  if (one.do === 'lookup') return told(io, 'key.lookup', where)
  const { value: _, ...lookup } = await told(io, 'key.get', where)
  return lookup
}

/** Asks a node for something beside the ring; the nodes that the order names are resolved as others are. */
async function giveOrder(
  io: LessonIo,
  { node, order: asked }: Extract<LessonAct, { do: 'order' }>,
  nodeOf: (name: LessonNode) => Promise<Id>
): Promise<Done> {
  const { service, order } = partsOf(asked)
  const names = 'nodes' in order ? order.nodes : []
  const ids = new Map(await Promise.all(names.map(async (name) => [name, await nodeOf(name)] as const)))
  const meant = { [service]: placed(order, (name) => ids.get(name) ?? name) } as Order
  const { answer } = await told(io, 'node.order', { node: await nodeOf(node), order: meant })
  return service === 'kademlia' ? { search: answer as SearchView } : {}
}

/** The lookup of a key that takes the most hops, of all the nodes that it can begin at. */
async function farthest(io: LessonIo, key: string): Promise<LookupView> {
  const { nodes } = await told(io, 'lab.state', {})
  let longest: LookupView | null = null
  for (const { id } of nodes.filter(isLive)) {
    const lookup = await told(io, 'key.lookup', { key, from: id })
    if (longest === null || lookup.hops > longest.hops) longest = lookup
  }
  if (longest === null) throw new LessonError('no live node to ask')
  return longest
}

const isLive = (node: NodeView): boolean => LIVE_STATES.includes(node.state)

async function resolve(io: LessonIo, name: LessonNode, course: Course): Promise<Id> {
  if (!name.startsWith('$')) {
    const { nodes } = await told(io, 'lab.state', {})
    const found = nodes.find(({ id }) => id === wholeId(name)) ?? nodes.find(({ id }) => id.startsWith(name))
    if (found === undefined) throw new LessonError(`unknown node: ${name}`)
    return found.id
  }
  const id = await partOf(io, name, course)
  if (id === null) throw new LessonError(`nobody is ${name} yet`)
  return id
}

async function partOf(io: LessonIo, name: string, { picked, lookup, newest }: Course): Promise<Id | null> {
  if (name === '$picked') return picked
  if (name === '$newest') return newest
  if (name === '$origin') return lookup?.origin ?? null
  const owner = lookup?.owner ?? null
  if (name === '$owner' || owner === null) return owner
  const live = (await told(io, 'lab.state', {})).nodes.filter(isLive).map(({ id }) => id)
  return live[(live.indexOf(owner) + 1) % live.length] ?? null
}

function measure(
  before: Census,
  after: Census,
  {
    lookup,
    show,
    accepted,
    search,
    newest
  }: Pick<Measured, 'lookup' | 'show'> & {
    accepted: number | null
    search: SearchView | null
    newest: Id | null
  }
): Measured {
  const owners = new Map(before.rows.map((row) => [row.key, row.owner]))
  const kept = after.rows.filter(({ key }) => owners.has(key))
  const movedKeys = kept.filter(({ key, owner }) => owners.get(key) !== owner).map(({ key }) => key)
  const [was, is] = [before.nodes.filter(isLive), after.nodes.filter(isLive)]
  const gone = was.find(({ id }) => !is.some((node) => node.id === id))
  const numbers: Record<string, number> = {
    moved: movedKeys.length,
    reshuffled: kept.filter(({ id }) => remainder(id, was.length) !== remainder(id, is.length)).length,
    lost: Math.max(0, after.lost - before.lost),
    behind: after.behind,
    live: is.length,
    keys: after.rows.length
  }
  if (accepted !== null) numbers['accepted'] = accepted
  const nodes: Record<string, Id> = {}
  if (search !== null) numbers['rounds'] = roundsOf(search)
  if (search?.nearest[0] !== undefined) nodes['nearest'] = search.nearest[0].node
  if (newest !== null) nodes['newest'] = newest
  if (gone !== undefined) nodes['gone'] = gone.id
  const leader = leaderOf(is)
  if (leader !== null) nodes['leader'] = leader
  if (lookup !== null) {
    Object.assign(numbers, { hops: lookup.hops, asked: lookup.path.length, timeouts: lookup.timeouts })
    nodes['origin'] = lookup.origin
    if (lookup.owner !== null) nodes['owner'] = lookup.owner
  }
  return { lookup, numbers, nodes, movedKeys, show }
}

/** Which of `count` servers has an id where servers are numbered: id mod count. */
export const remainder = (id: Id, count: number): number =>
  count === 0 ? 0 : Number(BigInt(`0x${id}`) % BigInt(count))

/** Judges a guess by what the ring did. Throws LessonError where that does not say. */
export async function judge(io: LessonIo, question: Question, guess: Guess, measured: Measured): Promise<Verdict> {
  if (question.kind === 'choice' && guess.kind === 'choice')
    return { isRight: guess.option === question.answer, truth: question.options[question.answer] ?? '', at: null }
  if (question.kind === 'number' && guess.kind === 'number') {
    const truth = measured.numbers[question.of]
    if (truth === undefined) throw new LessonError(`nothing measured: ${question.of}`)
    const unit = question.unit === '' ? '' : ` ${question.unit}`
    return { isRight: Math.abs(guess.value - truth) <= question.within, truth: `${truth}${unit}`, at: null }
  }
  if (question.kind === 'node' && guess.kind === 'node') {
    const truth = measured.nodes[question.of]
    if (truth === undefined) throw new LessonError(`nothing measured: ${question.of}`)
    return { isRight: guess.id === truth, truth: shortId(truth), at: truth }
  }
  if (question.kind === 'keys' && guess.kind === 'keys') {
    const truth = question.among.filter((key) => measured.movedKeys.includes(key))
    const isRight = truth.length === guess.keys.length && truth.every((key) => guess.keys.includes(key))
    return { isRight, truth: truth.length === 0 ? 'none of them' : truth.join(', '), at: null }
  }
  if (question.kind === 'place' && guess.kind === 'place') {
    const { target } = await told(io, 'key.lookup', { key: question.key })
    return { isRight: apart(guess.id, target) <= question.within, truth: shortId(target), at: target }
  }
  throw new LessonError(`answer of another kind: ${guess.kind} for ${question.kind}`)
}

/** How far two places are apart, the shorter way, as a share of the circle. */
function apart(a: Id, b: Id): number {
  const turn = (id: Id): number => Number.parseInt(id.slice(0, 12).padEnd(12, '0'), 16) / 2 ** 48
  const way = Math.abs(turn(a) - turn(b))
  return Math.min(way, 1 - way)
}

/** A text with the measures in braces filled in: `{hops}`, `{owner}`, `{target}`; an unknown one stays as it stands. */
export function filledIn(text: string, { numbers, nodes, lookup, show }: Measured): string {
  const target = lookup?.target ?? (show !== null && 'key' in show ? show.id : null)
  return text.replace(/\{([a-z]+)\}/g, (whole, name: string) => {
    if (name === 'target' && target !== null) return shortId(target)
    const value = nodes[name]
    return value === undefined ? String(numbers[name] ?? whole) : shortId(value)
  })
}
