/** The steps of a get, a put, a delete or a lookup: the hash, one step per hop, the replicas, and the answer. */
import { arcLabel, between, distance, type Id, idLabel, idSpace, isDecimal, keyLabel, nodeLabel } from '../ids'
import { keyText } from '../key-text'
import type { Hop, LookupView } from '../model'
import { plural, shortTime } from '../util/words'
import { replyTo, requestOf } from './close-ups'
import { code } from './pseudocode'
import { replicaStep } from './replica-step'
import type { Draft, Script } from './script'
import type { Call, Code, Message, Scene } from './types'

/** A request that is retried while the ring heals can have dozens of hops. */
const MAX_HOP_STEPS = 8
/** The methods by which the origin makes a hop. */
const HOP_METHODS = ['route', 'read', 'write', 'ping']

const POINTER_EVENTS = ['successors-changed', 'predecessor-changed', 'fingers-changed']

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
    code: originCode(lookup, lookup.op === 'lookup' ? 'start' : 'hash')
  })
  const answered = hopSteps(script, lookup, calls)
  const { owner, predecessor: start } = lookup
  const last = path.at(-1)
  if (lookup.op === 'lookup' && owner !== null && last?.via !== 'owner') {
    const by = last?.ok === true ? last.to : origin
    ownerStep(script, lookup, { id: 'owner', by, owner, start }, answered.get(by))
  } else if (path.length === 0 && owner === origin && start !== null)
    ownerStep(script, lookup, { id: 'owner', by: origin, owner, start }, undefined)
  if (lookup.ok && owner !== null && lookup.op !== 'lookup') replicaStep(script, lookup, owner, calls)
  answerStep(script, lookup)
}

/** The origin's routine, with the lines of one label marked. */
const originCode = ({ op, origin }: LookupView, label: string): Code =>
  code(op === 'lookup' ? 'lookup' : 'request', origin, [label])

const isRouting = ({ via }: Hop): boolean => via === 'finger' || via === 'successor'

/** Adds a step for each of the first hops. Returns the latest answered call to each node. */
function hopSteps(script: Script, lookup: LookupView, calls: readonly Call[]): ReadonlyMap<Id, Call> {
  const { origin, path } = lookup
  const unused = calls.filter(({ from, method }) => from === origin && HOP_METHODS.includes(method))
  const answered = new Map<Id, Call>()
  let nextMs = lookup.atMs
  path.forEach((hop, index) => {
    const at = unused.findIndex(({ to, method }) => to === hop.to && (method === 'route') === isRouting(hop))
    const [recorded] = at < 0 ? [] : unused.splice(at, 1)
    const startedMs = recorded?.startedMs ?? nextMs
    nextMs = startedMs + hop.tookMs
    const call = hop.ok || recorded?.ok === false ? recorded : abandonedCall(lookup, hop, index, startedMs)
    const isRepeat = isRouting(hop) && answered.get(hop.to)?.method === 'route'
    const earlier = isRepeat ? undefined : answered.get(hop.from)
    if (call?.ok === true) answered.set(hop.to, call)
    if (index >= MAX_HOP_STEPS) return
    // Pointers can change while a request is retried.
    script.apply(script.pending.filter(({ type, atMs }) => POINTER_EVENTS.includes(type) && atMs <= startedMs))
    if (hop.via === 'owner') {
      const start = index === path.length - 1 ? lookup.predecessor : null
      const failed = path.slice(0, index).flatMap(({ to, ok }) => (ok ? [] : [to]))
      ownerStep(script, lookup, { id: `owner-${index + 1}`, by: hop.from, owner: hop.to, start, failed }, earlier)
    }
    const label = `${isRouting(hop) ? 'ask' : 'moved to'} ${nodeLabel(hop.to)}`
    const reply = hop.via === 'owner' ? undefined : earlier
    const messages = [
      ...(reply === undefined ? [] : [replyTo(reply, label)]),
      ...(call === undefined ? [] : [requestOf(call)])
    ]
    const choice = { fingers: { node: hop.from, chosen: hop.exponent ?? null }, pointer: [hop.from, hop.to] as const }
    script.add({
      id: `hop-${index + 1}`,
      ...(isRepeat && hop.ok ? repeatWords(lookup, hop, index) : hopWords(script, lookup, hop, index)),
      ...(call === undefined ? {} : { atMs: call.startedMs }),
      scene: {
        ...routeScene(lookup, messages, hop.via === 'owner' ? hop.to : null),
        ...(isRouting(hop) && !isRepeat ? choice : {})
      },
      calls: [reply, call].filter((one) => one !== undefined)
    })
  })
  return answered
}

/** The call of a failed hop. The origin stops waiting for an owner long before that call ends and is recorded. */
function abandonedCall({ op, origin, trace }: LookupView, hop: Hop, index: number, startedMs: number): Call {
  const method = isRouting(hop) ? 'route' : { lookup: 'ping', get: 'read', put: 'write', delete: 'write' }[op]
  const { to, tookMs } = hop
  const error = hop.end === 'gone' ? 'unavailable' : 'timeout'
  const call = {
    type: 'rpc',
    seq: -1 - index,
    atMs: startedMs + tookMs,
    from: origin,
    to,
    method,
    startedMs,
    tookMs,
    ok: false,
    error
  } as const
  return trace === undefined ? call : { ...call, trace }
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
  /** The nodes that have failed this request so far. */
  readonly failed?: readonly Id[]
}

function ownerStep(
  script: Script,
  lookup: LookupView,
  { id, by, owner, start, failed = [] }: Naming,
  call: Call | undefined
): void {
  const [me, name] = [nodeLabel(by), nodeLabel(owner)]
  const isOrigin = by === lookup.origin
  const reason =
    start === null
      ? `${name} owns ${keyLabel(lookup.target)}`
      : `${idLabel(lookup.target)} is in ${arcLabel(start, owner)}`
  const skipsFailed = by !== owner && failed.some((node) => between(by, node, owner))
  const isListed = isOrigin && lookup.op !== 'lookup' && !skipsFailed
  const isSuccessor = script.ring.get(by)?.successors[0] === owner
  const relation = isSuccessor ? 'its successor' : isListed ? 'in its successor list' : 'its first live successor'
  script.add({
    id,
    title: 'The owner is found',
    what: isOrigin ? `${me} sees that ${reason}.` : `${me} sees that ${reason}, and replies ${name}.`,
    why: by === owner ? `That is its own range.` : `${name} is ${relation}, so the lookup ends here.`,
    ...(call === undefined ? {} : { atMs: call.atMs }),
    scene: {
      ...routeScene(lookup, call === undefined ? [] : [replyTo(call, `owner ${name}`)], owner),
      pointer: [by, owner],
      ...(start === null ? {} : { ranges: [[start, owner]] })
    },
    code: isListed ? code('request', by, ['known']) : code('route', by, [by === owner ? 'self' : 'owner']),
    calls: call === undefined ? [] : [call]
  })
}

type Words = Pick<Draft, 'title' | 'what' | 'why' | 'code'>

function repeatWords(lookup: LookupView, { to }: Hop, index: number): Words {
  return {
    title: `Hop ${index + 1}: ${nodeLabel(to)}`,
    what: `${nodeLabel(lookup.origin)} asks ${nodeLabel(to)} again.`,
    why: 'Its earlier answer did not lead to the owner. The request names the nodes to avoid.',
    code: originCode(lookup, 'route')
  }
}

function hopWords(script: Script, lookup: LookupView, hop: Hop, index: number): Words {
  const { origin, target, op } = lookup
  const [me, from, to, id] = [nodeLabel(origin), nodeLabel(hop.from), nodeLabel(hop.to), keyLabel(target)]
  if (!hop.ok)
    return {
      title: `${to} does not answer`,
      what: `${me} calls ${to}, ${hop.end === 'gone' ? 'but cannot connect' : `but gets no answer in ${shortTime(hop.tookMs)}`}.`,
      why: `The pointer of ${from} leads nowhere for now, so the request needs another route.`,
      code: originCode(lookup, 'retry')
    }
  if (hop.via === 'predecessor')
    return {
      title: `Redirect to ${to}`,
      what:
        hop.from === origin
          ? `${me} does not serve ${id} itself, so ${me} sends the ${op} to ${to}.`
          : `${from} does not serve ${id}, and redirects ${me} to ${to}.`,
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
      code: originCode(lookup, 'send')
    }
  const space = idSpace(script.last.settings.bits)
  const [left, after] = [distance(space, hop.from, target), distance(space, hop.to, target)]
  const share = (steps: bigint): string => `${(Number((steps * 1000n) / space.size) / 10).toFixed(1)} %`
  // After a failure, a node falls back to its next best pointer.
  const last = lookup.path.slice(0, index).every(({ ok }) => ok) ? 'last' : 'last usable'
  const pointer = hop.via === 'finger' ? `its ${last} finger` : `the ${last} entry of its successor list`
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

function answerWords(lookup: LookupView): Words {
  const { origin, owner, op, ok, result, path, stopped, tookMs, target } = lookup
  const cost = `${plural(path.filter(({ to }) => to !== origin).length, 'call')} by ${nodeLabel(origin)} and ${shortTime(tookMs)}`
  if (!ok || owner === null)
    return {
      title: 'The request fails',
      what: `The ${op} fails after ${cost}.`,
      why: stopped?.why ?? result,
      code: originCode(lookup, 'fail')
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
    code: originCode(lookup, 'reply')
  }
}
