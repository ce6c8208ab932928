/** The steps of a get, a put, a delete or a lookup: the hash, one step per hop, the replicas, and the answer. */
import { arcLabel, distance, type Id, idLabel, idSpace, isDecimal, keyLabel, nodeLabel } from '../ids'
import { keyText } from '../key-text'
import type { Hop, LookupView } from '../model'
import { plural, shortTime } from '../util/words'
import { keyScene, replyTo, requestOf } from './close-ups'
import { code } from './pseudocode'
import type { Draft, Script } from './script'
import type { Call, Message, Scene } from './types'
import { nodesListed, unique, verb } from './words'

/** A request that is retried while the ring heals can have dozens of hops. */
const MAX_HOP_STEPS = 8

/** The request in a few words: "N8 looks up K54". */
export function requestTitle({ op, origin, key, target }: LookupView): string {
  const action = { lookup: 'looks up', get: 'gets', put: 'puts', delete: 'deletes' }[op]
  return `${nodeLabel(origin)} ${action} ${key === null ? keyLabel(target) : keyText(key)}`
}

/** Adds the steps of a request. */
export function requestSteps(script: Script, lookup: LookupView): void {
  const { origin, target, key, path } = lookup
  const calls = script.span.calls.filter(({ trace }) => trace !== undefined && trace === lookup.trace)
  script.add({
    id: 'hash',
    title: key === null ? 'Find the id' : 'Hash the key',
    what:
      key === null
        ? `${nodeLabel(origin)} looks for the owner of ${keyLabel(target)}.`
        : `${nodeLabel(origin)} hashes ${keyText(key)} to position ${idLabel(target)}.`,
    why: 'The owner is the first node at or after that position, clockwise.',
    scene: routeScene(lookup, []),
    code: code('request', origin, [key === null ? 'route' : 'hash'])
  })
  const unused = calls.filter(({ from }) => from === origin)
  /** The latest answered call to each node. */
  const answered = new Map<Id, Call>()
  path.slice(0, MAX_HOP_STEPS).forEach((hop, index) => {
    if (hop.via === 'owner') {
      const start = index === path.length - 1 ? lookup.predecessor : null
      ownerStep(
        script,
        lookup,
        { id: `owner-${index + 1}`, by: hop.from, owner: hop.to, start },
        answered.get(hop.from)
      )
    }
    const at = unused.findIndex(({ to }) => to === hop.to)
    const [call] = at < 0 ? [] : unused.splice(at, 1)
    const isRouting = hop.via === 'finger' || hop.via === 'successor'
    const earlier = hop.ok && hop.via !== 'owner' ? answered.get(hop.from) : undefined
    const replies = earlier === undefined ? [] : [replyTo(earlier, `ask ${nodeLabel(hop.to)}`)]
    const messages = [...replies, ...(call === undefined ? [] : [requestOf(call)])]
    const choice = { fingers: { node: hop.from, chosen: hop.exponent ?? null }, pointer: [hop.from, hop.to] as const }
    script.add({
      id: `hop-${index + 1}`,
      ...hopWords(script, lookup, hop, index),
      ...(call === undefined ? {} : { atMs: call.startedMs }),
      scene: { ...routeScene(lookup, messages, hop.via === 'owner' ? hop.to : null), ...(isRouting ? choice : {}) },
      calls: [earlier, call].filter((one) => one !== undefined)
    })
    if (call?.ok === true) answered.set(hop.to, call)
  })
  const last = path.at(-1)
  if (lookup.op === 'lookup' && lookup.owner !== null && last?.via !== 'owner') {
    const by = last?.ok === true ? last.to : origin
    ownerStep(script, lookup, { id: 'owner', by, owner: lookup.owner, start: lookup.predecessor }, answered.get(by))
  }
  if (lookup.ok && lookup.owner !== null && lookup.op !== 'lookup') replicaStep(script, lookup, lookup.owner, calls)
  answerStep(script, lookup)
}

/** The outcome of a request, with its whole path. */
export function answerStep(script: Script, lookup: LookupView): void {
  script.add({
    id: 'answer',
    ...answerWords(lookup),
    atMs: lookup.atMs + lookup.tookMs,
    scene: { marked: [lookup.origin, ...lookup.path.map(({ to }) => to)], route: lookup }
  })
}

/** The key and one step's messages. The origin makes every call, so the path is drawn only with the answer. */
function routeScene(lookup: LookupView, messages: readonly Message[], owner: Id | null = null): Scene {
  const marked = [lookup.origin, ...messages.flatMap(({ from, to }) => [from, to])]
  return { marked, messages, route: { ...lookup, path: [], owner } }
}

/** The node `by` finds the owner in its own pointers. `start` is where the owner's range begins, if that is known. */
interface Naming {
  readonly id: string
  readonly by: Id
  readonly owner: Id
  readonly start: Id | null
}

function ownerStep(script: Script, lookup: LookupView, { id, by, owner, start }: Naming, call: Call | undefined): void {
  const [me, name] = [nodeLabel(by), nodeLabel(owner)]
  const isOrigin = by === lookup.origin
  const reason =
    start === null
      ? `${name} owns ${keyLabel(lookup.target)}`
      : `${idLabel(lookup.target)} is in ${arcLabel(start, owner)}`
  const isListed = isOrigin && lookup.op !== 'lookup'
  script.add({
    id,
    title: 'The owner is found',
    what: isOrigin ? `${me} sees that ${reason}.` : `${me} sees that ${reason}, and replies ${name}.`,
    why:
      by === owner
        ? `That is its own range.`
        : `${name} is ${isListed ? 'in its successor list' : 'its successor'}, so the lookup ends here.`,
    ...(call === undefined ? {} : { atMs: call.atMs }),
    scene: {
      ...routeScene(lookup, call === undefined ? [] : [replyTo(call, `owner ${name}`)], owner),
      pointer: [by, owner],
      ...(start === null ? {} : { range: [start, owner] as const })
    },
    code: isListed ? code('request', by, ['known']) : code('route', by, [by === owner ? 'self' : 'owner']),
    calls: call === undefined ? [] : [call]
  })
}

type Words = Pick<Draft, 'title' | 'what' | 'why' | 'code'>

function hopWords(script: Script, lookup: LookupView, hop: Hop, index: number): Words {
  const { origin, target, op } = lookup
  const [me, from, to, id] = [nodeLabel(origin), nodeLabel(hop.from), nodeLabel(hop.to), keyLabel(target)]
  if (!hop.ok)
    return {
      title: `${to} does not answer`,
      what: `${me} calls ${to}, ${hop.end === 'gone' ? 'but cannot connect' : `but gets no answer in ${shortTime(hop.tookMs)}`}.`,
      why: `The pointer of ${from} leads nowhere for now, so the request needs another route.`,
      code: code('request', origin, ['retry'])
    }
  if (hop.via === 'predecessor')
    return {
      title: `Redirect to ${to}`,
      what: `${from} does not serve ${id}, and redirects ${me} to ${to}.`,
      why: 'Pointers can lag behind ownership. A redirect costs a hop, but never gives a wrong answer.',
      code: code('request', origin, ['retry'])
    }
  if (hop.via === 'owner')
    return {
      title: 'Call the owner',
      what:
        hop.to === origin
          ? `${me} is the owner itself.`
          : op === 'lookup'
            ? `${me} asks ${to} whether it is alive.`
            : `${me} sends the ${op} to ${to}.`,
      why: 'The request goes straight to the owner, not along the path of the lookup.',
      code: code('request', origin, ['send'])
    }
  const space = idSpace(script.last.settings.bits)
  const [left, after] = [distance(space, hop.from, target), distance(space, hop.to, target)]
  const share = (steps: bigint): string => `${(Number((steps * 1000n) / space.size) / 10).toFixed(1)} %`
  const pointer = hop.via === 'finger' ? 'its last finger' : 'the last entry of its successor list'
  return {
    title: `Hop ${index + 1}: ${to}`,
    what:
      hop.from === origin
        ? `${me} asks ${to}, ${pointer} before ${id}.`
        : `${from} suggests ${to}, ${pointer} before ${id}, so ${me} asks ${to}.`,
    why: isDecimal(target)
      ? `The distance left falls from ${left} to ${after}.`
      : `The distance left falls from ${share(left)} of the ring to ${share(after)}.`,
    code: code(
      'route',
      hop.from,
      ['closer'],
      hop.from === origin ? undefined : `${from} only names the next node. ${me} makes every call.`
    )
  }
}

function replicaStep(script: Script, lookup: LookupView, owner: Id, traced: readonly Call[]): void {
  const { op, copies } = lookup
  const [key] = script.keys?.keys ?? []
  const endMs = lookup.atMs + lookup.tookMs
  const written = (key?.changes ?? []).filter(({ did, atMs }) => did !== 'dropped' && atMs >= lookup.atMs)
  const version = written.find(({ atMs }) => atMs <= endMs)?.version
  const writers = op === 'get' ? [] : unique(written.filter((one) => one.version === version).map(({ node }) => node))
  const replicas = unique([...writers, ...(key?.holders ?? [])]).filter((node) => node !== owner)
  const sent =
    op === 'get'
      ? []
      : script.calls(
          ['replicate'],
          ({ from, to, startedMs }) => from === owner && replicas.includes(to) && startedMs <= endMs
        )
  const calls = unique([...traced.filter(({ from, method }) => from === owner && method === 'confirm'), ...sent])
  const me = nodeLabel(owner)
  const roles = new Map([[owner, 'owner'], ...replicas.map((node) => [node, 'replica'] as const)])
  const senders = new Map(writers.filter((node) => node !== owner).map((node) => [node, owner]))
  const atMs =
    op === 'get'
      ? lookup.atMs
      : Math.max(endMs, ...written.filter((one) => one.version === version).map((one) => one.atMs))
  const heading = op === 'delete' ? 'A tombstone replaces the value' : ''
  const scene = keyScene(script, { heading, subject: owner, owner, roles, atMs, senders, calls })
  const common = {
    id: 'replicas',
    title: replicas.length === 0 ? 'At the owner' : 'The owner and its replicas',
    atMs: endMs,
    scene,
    calls
  }
  if (op === 'get') {
    const checked = unique(calls.map(({ to }) => to))
    return script.add({
      ...common,
      what:
        checked.length === 0
          ? `${me} reads the key from its own store.`
          : `${me} checks with ${nodesListed(checked)} that it still owns the key, and reads it.`,
      why:
        checked.length === 0
          ? 'Every write goes through the owner, so the owner has the newest value.'
          : 'An owner that has been replaced could otherwise return an old value.',
      code: code('read', owner, checked.length === 0 ? ['reply'] : ['confirm', 'reply'])
    })
  }
  const stored = `${me} stores ${op === 'put' ? 'the value' : 'a tombstone'}`
  script.add({
    ...common,
    what: senders.size === 0 ? `${stored}.` : `${stored}, and copies it to ${nodesListed(senders.keys())}.`,
    why:
      copies === undefined
        ? 'This ring keeps one copy of each key, so a crash of the owner loses it.'
        : `It acknowledges the write when ${copies.held} of ${copies.of} replicas ${verb(copies.held, 'have', 'has')} it.`,
    code: code('write', owner, copies === undefined ? ['store'] : ['store', 'replicate'])
  })
}

function answerWords(lookup: LookupView): Words {
  const { origin, owner, op, ok, result, path, stopped, tookMs, target } = lookup
  const cost = `${plural(path.length, 'call')} by ${nodeLabel(origin)} and ${shortTime(tookMs)}`
  if (!ok || owner === null)
    return {
      title: 'The request fails',
      what: `The ${op} fails after ${cost}.`,
      why: stopped?.why ?? result,
      code: code('request', origin, ['retry'])
    }
  const outcome =
    op === 'lookup'
      ? `${nodeLabel(owner)} owns ${keyLabel(target)}`
      : `The result is “${result}”, from ${nodeLabel(owner)}`
  return {
    title: 'The answer',
    what: `${outcome}.`,
    why:
      path.length === 0
        ? `${nodeLabel(origin)} knew that without calling another node.`
        : `The arrows show the pointers that led there. That took ${cost}.`,
    code: code('request', origin, ['reply'])
  }
}
