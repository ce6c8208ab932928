/**
 * Faults: the one language in which somebody says what goes wrong, on real nodes and in the simulator, by hand and from a
 * file. What a fault does to messages is worked out by main/faults; this file says what can be said, and how it is seen.
 */
import { z } from 'zod'
import { type Condition, conditionError, conditionSchema, nodeName } from '../formats/condition'
import type { Id } from '../ids'
import { TRACE_KINDS } from '../recording/trace'
import { MAX_FAULT_MS, MAX_FAULTS_AT_ONCE, MAX_LATENCY_MS, MAX_NODES } from '../limits'

/** One end of messages: any node (null), one node, or each of a selection. */
const end = z.union([z.null(), nodeName, z.array(nodeName).min(1).max(MAX_NODES)])
const nodes = z.union([nodeName, z.array(nodeName).min(1).max(MAX_NODES)])
const percent = z.number().gt(0).max(100)
const ms = z.number().min(0).max(MAX_LATENCY_MS)
const ends = { from: end, to: end }

/** Names of methods that nodes call, and `pull` for the stream of a range. */
const method = z.string().regex(/^[a-zA-Z]{1,40}$/, 'a method is a word: notify')

export const faultSchema = z.discriminatedUnion('kind', [
  /** So many messages of a hundred are lost. A lost answer leaves its request done, and nobody told. */
  z.strictObject({ kind: z.literal('drop'), ...ends, percent, what: z.enum(['requests', 'answers']).optional() }),
  /** Each message takes so much longer, one way; `jitterMs` is the half width, the deviation, or the mean of what comes on top. */
  z.strictObject({
    kind: z.literal('delay'),
    ...ends,
    ms,
    jitterMs: ms.default(0),
    distribution: z.enum(['uniform', 'normal', 'exponential']).default('uniform')
  }),
  /** So many messages of a hundred arrive twice. */
  z.strictObject({ kind: z.literal('duplicate'), ...ends, percent }),
  /** So many messages of a hundred are overtaken by those sent up to `ms` after them. */
  z.strictObject({ kind: z.literal('reorder'), ...ends, percent, ms: ms.default(50) }),
  /** So many messages of a hundred end the connection that carries them. */
  z.strictObject({ kind: z.literal('reset'), ...ends, percent }),
  /** Whoever tries whether a node is there is refused, so many times of a hundred, as by a firewall: a live node looks dead. */
  z.strictObject({ kind: z.literal('refuse'), ...ends, percent }),
  /** Nothing gets from `from` to `to`; the other way stays open. */
  z.strictObject({ kind: z.literal('cut'), ...ends }),
  /** Messages of one pair stand in line for a wire of so many bytes a second. */
  z.strictObject({ kind: z.literal('bandwidth'), ...ends, bytesPerSecond: z.int().min(1).max(1e9) }),
  /**
   * Messages wait in the tray until somebody decides: only those of a method, a key or a trace (by its number, or all
   * of a kind: request, maintenance …), only the next `count`.
   */
  z.strictObject({
    kind: z.literal('hold'),
    ...ends,
    method: method.optional(),
    key: z.string().max(1024).optional(),
    trace: z.union([z.enum(TRACE_KINDS), z.int().min(1)]).optional(),
    what: z.enum(['requests', 'answers', 'both']).default('requests'),
    count: z.int().min(1).max(1000).optional(),
    /** Those who wait for a held message wait as long as it is held. */
    freeze: z.boolean().default(true)
  }),
  /**
   * Gone with its memory; started again when the fault is taken back. With `silent` its machine is gone too: nobody is
   * there to refuse a connection, which is what proves a crash to the others.
   */
  z.strictObject({ kind: z.literal('crash'), nodes, silent: z.boolean().optional() }),
  /** Accepts and never answers, and asks nobody. */
  z.strictObject({ kind: z.literal('hang'), nodes }),
  /** Stands still as a stopped process does: what comes meanwhile is done when it goes on. */
  z.strictObject({ kind: z.literal('pause'), nodes }),
  /** Each request costs the node's one processor so much, one after the other. */
  z.strictObject({ kind: z.literal('slow'), nodes, ms: z.number().gt(0).max(MAX_LATENCY_MS) }),
  /** Its wall clock is off by so much, and gains so many millionths. */
  z.strictObject({
    kind: z.literal('clock'),
    nodes,
    offsetMs: z.number().min(-MAX_FAULT_MS).max(MAX_FAULT_MS).default(0),
    driftPpm: z.number().min(-500_000).max(500_000).default(0)
  })
])

export type Fault = z.output<typeof faultSchema>
export type FaultInput = z.input<typeof faultSchema>
export type FaultKind = Fault['kind']
export type FaultEnd = z.output<typeof end>
/** A fault of the ways between nodes, and one of nodes. */
export type LinkFault = Extract<Fault, { from: FaultEnd }>
export type NodeFault = Exclude<Fault, LinkFault>

/** When faults begin and how long they last; all of it may be left out, which is: now, until they are taken back. */
const timing = {
  afterMs: z.number().min(0).max(MAX_FAULT_MS).optional(),
  when: conditionSchema.optional(),
  forMs: z.number().gt(0).max(MAX_FAULT_MS).optional(),
  /** On and off by turns, from the moment it begins. */
  flap: z
    .strictObject({ onMs: z.number().min(1).max(MAX_FAULT_MS), offMs: z.number().min(1).max(MAX_FAULT_MS) })
    .optional()
}

export const PRESETS = ['slow', 'flaky', 'one-way', 'isolated', 'split-brain', 'flapping'] as const
export type Preset = (typeof PRESETS)[number]

/** The commands on faults, for the contract. */
export const faultCommands = {
  /** Sets faults off together; one that says the same of the same ends as an older one takes its place. */
  'fault.set': z.object({
    faults: z.array(faultSchema).min(1).max(MAX_FAULTS_AT_ONCE),
    title: z.string().min(1).max(80).optional(),
    ...timing
  }),
  /** What people often want, by name: `nodes` are whom it concerns; `others` the far end or the other side, all others if left out. */
  'fault.preset': z.object({
    preset: z.enum(PRESETS),
    nodes: z.array(nodeName).min(1).max(MAX_NODES),
    others: z.array(nodeName).min(1).max(MAX_NODES).optional(),
    ...timing
  }),
  /** Takes back the named faults, those of a group, or all. */
  'fault.clear': z.object({
    faults: z.array(z.string().max(32)).min(1).max(MAX_FAULTS_AT_ONCE).optional(),
    group: z.string().max(32).optional()
  }),
  /** Short for a steady delay between two nodes, null for any; 0 takes it back. */
  'latency.set': z.object({ from: nodeName.nullable(), to: nodeName.nullable(), ms: z.number().min(0).max(60_000) }),
  'fault.list': z.object({}),
  /** The number from which all chance in faults is drawn; starts every draw anew. */
  'fault.seed': z.object({
    seed: z
      .int()
      .min(0)
      .max(2 ** 31 - 1)
  }),
  /** Round trips and losses as they were measured, of pairs that talked since `sinceMs`. */
  'fault.measured': z.object({ sinceMs: z.number().min(0).default(0) }),
  /** One node asks another one whether it is there, through whatever is on between them. */
  'fault.ping': z.object({
    from: nodeName,
    to: nodeName,
    timeoutMs: z.number().min(1).max(MAX_LATENCY_MS).default(1000)
  })
} as const

/** A fault as everybody sees it. */
export interface FaultView {
  fault: string
  /** Faults that were set together have one group, and its title. */
  group: string
  title: string
  /** With nodes by their whole ids. */
  what: Fault
  /** `waiting` for its time or condition. A flapping fault is `on` all the while. */
  state: 'waiting' | 'on'
  setAtMs: number
  /** When it began. */
  sinceMs: number | null
  /** When it begins or ends by itself, where that is known. */
  startsAtMs: number | null
  endsAtMs: number | null
  when: Condition | null
  flap: { onMs: number; offMs: number } | null
  /** Messages that it did something to since it began, of all that went its ways; left out before the first, and for faults of nodes. */
  touched?: { messages: number; of: number }
}

/** One pair of nodes as the calls of `from` to `to` went lately. */
export interface LinkView {
  from: Id
  to: Id
  /** Mean of the last calls that were answered, newer ones counting more; null when none was. */
  roundTripMs: number | null
  /** Share of the last calls that nobody answered, 0 to 1. */
  loss: number
  calls: number
  /** When the last of them ended. */
  atMs: number
}

/** What came of one ping: how long it took until the answer came or nobody waited any more, and why none came. */
export interface PingView {
  tookMs: number
  error: string | null
}

/** Latency added to each message between two nodes; null for any node. */
export interface LatencyRule {
  from: Id | null
  to: Id | null
  ms: number
}

export interface FaultResponses {
  'latency.set': { latency: LatencyRule[] }
  'fault.set': { faults: FaultView[] }
  'fault.preset': { faults: FaultView[] }
  'fault.clear': { cleared: number }
  'fault.list': { seed: number; faults: FaultView[] }
  'fault.seed': { seed: number }
  'fault.measured': { atMs: number; cells: LinkView[] }
  'fault.ping': PingView
}

/** Whether a fault is one of the ways between nodes. */
export function isLinkFault(fault: Fault): fault is LinkFault {
  return 'from' in fault
}

/** The nodes that an end names; none for any. */
export function namesOf(names: FaultEnd): readonly string[] {
  if (names === null) return []
  return typeof names === 'string' ? [names] : names
}

/** Every node that a fault names. */
export function nodesOf(fault: Fault): readonly string[] {
  return isLinkFault(fault) ? [...namesOf(fault.from), ...namesOf(fault.to)] : namesOf(fault.nodes)
}

/** A fault with every name of a node put into other words by `rename`. */
export function renamedFault<F extends Fault>(fault: F, rename: (node: string) => string): F {
  const each = (names: FaultEnd): FaultEnd =>
    names === null ? null : typeof names === 'string' ? rename(names) : [...new Set(names.map(rename))]
  if (isLinkFault(fault)) return { ...fault, from: each(fault.from), to: each(fault.to) }
  return { ...fault, nodes: each((fault as NodeFault).nodes) }
}

/** What a fault is about: two that have the same place say something of the same ends, and the newer one holds. */
export function targetOf(fault: Fault): string {
  const name = (names: FaultEnd): string => (names === null ? '*' : [...namesOf(names)].sort().join(','))
  if (!isLinkFault(fault)) return `${fault.kind} ${name(fault.nodes)}`
  const { kind, from, to } = fault
  const only =
    kind === 'hold'
      ? ` ${fault.method ?? ''} ${fault.key ?? ''} ${fault.trace ?? ''} ${fault.what}`
      : kind === 'drop' && fault.what !== undefined
        ? ` ${fault.what}`
        : ''
  return `${kind} ${name(from)}>${name(to)}${only}`
}

/** Messages from one end to the other take so much longer, always the same. */
export function steadyDelay(from: FaultEnd, to: FaultEnd, ms: number): Fault {
  return { kind: 'delay', from, to, ms, jitterMs: 0, distribution: 'uniform' }
}

/** What is wrong with faults that are to be set together, or null. */
export function faultsError(faults: readonly Fault[], when?: Condition): string | null {
  const seen = new Map<string, string>()
  for (const fault of faults) {
    const place = targetOf(fault)
    if (seen.has(place)) return `contradicting faults: ${place}`
    seen.set(place, place)
    if (isLinkFault(fault) && isLoop(fault)) return `fault from a node to itself: ${namesOf(fault.from)[0]}`
  }
  return when === undefined ? null : conditionError(when)
}

function isLoop({ from, to }: LinkFault): boolean {
  const [sender, ...more] = namesOf(from)
  const receivers = namesOf(to)
  return sender !== undefined && more.length === 0 && receivers.length === 1 && receivers[0] === sender
}

/** The faults of a preset; `others` is null for all other nodes. */
export function presetFaults(preset: Preset, here: string[], others: string[] | null): Fault[] {
  const both = (one: (from: FaultEnd, to: FaultEnd) => Fault): Fault[] => [one(here, others), one(others, here)]
  switch (preset) {
    case 'slow':
      return both((from, to) => ({ kind: 'delay', from, to, ms: 200, jitterMs: 100, distribution: 'exponential' }))
    case 'flaky':
      return [
        ...both((from, to) => ({ kind: 'drop', from, to, percent: 20 })),
        ...both((from, to) => ({ kind: 'delay', from, to, ms: 20, jitterMs: 20, distribution: 'normal' }))
      ]
    case 'one-way':
      return [{ kind: 'cut', from: here, to: others }]
    case 'isolated':
    case 'split-brain':
    case 'flapping':
      return both((from, to) => ({ kind: 'cut', from, to }))
  }
}

/** How a preset flaps unless somebody says otherwise. */
export const FLAPPING = { onMs: 1000, offMs: 1000 } as const

/** A fault in words: "drop 20 % 4f2a → any". */
export function faultWords(fault: Fault, short: (node: string) => string = (node) => node): string {
  const say = (names: FaultEnd): string => {
    const all = namesOf(names)
    if (all.length === 0) return 'any'
    return all.length === 1 ? short(all[0] as string) : `${all.length} nodes`
  }
  if (!isLinkFault(fault)) return `${nodeWords(fault)} ${say(fault.nodes)}`
  return `${linkWords(fault)} ${say(fault.from)} → ${say(fault.to)}`
}

function nodeWords(fault: NodeFault): string {
  switch (fault.kind) {
    case 'slow':
      return `slow processor ${fault.ms} ms`
    case 'clock': {
      const drift = fault.driftPpm === 0 ? '' : ` drifting ${fault.driftPpm} ppm`
      return `clock ${fault.offsetMs >= 0 ? '+' : ''}${fault.offsetMs} ms${drift}`
    }
    case 'crash':
      return fault.silent === true ? 'crash with its machine' : 'crash'
    default:
      return fault.kind
  }
}

function linkWords(fault: LinkFault): string {
  switch (fault.kind) {
    case 'drop':
      return `drop ${fault.percent} %${fault.what === undefined ? '' : ` of ${fault.what}`}`
    case 'duplicate':
    case 'reset':
    case 'refuse':
      return `${fault.kind} ${fault.percent} %`
    case 'reorder':
      return `reorder ${fault.percent} % by ${fault.ms} ms`
    case 'delay':
      return `delay ${fault.ms} ms${fault.jitterMs === 0 ? '' : ` ± ${fault.jitterMs} ms ${fault.distribution}`}`
    case 'bandwidth':
      return `bandwidth ${fault.bytesPerSecond} B/s`
    case 'hold':
      return `hold ${fault.count === undefined ? '' : `the next ${fault.count} `}${fault.method ?? 'messages'}`
    case 'cut':
      return 'cut'
  }
}
