/** Collects the steps of a walkthrough, and tracks the ring as the events of each step are applied. */
import type { Narration } from '../model/schemas/narration'
import type { Recorded } from '../model/events'
import { idealNeighbours } from '../model/ideal-ring'
import { entryLabel, paddingIn } from '../model/padding'
import type { Id } from '../ring/ids'
import { inRingOrder } from '../model/lab-state'
import { type LabState, LIVE_STATES } from '../model/types'
import { type KeyListing, placementOf } from '../narration/placement'
import { framed, type World } from '../narration/frame'
import { isAtRest, isSimple, ringStateOf, type Sides } from '../narration/ring-state'
import type { Topic } from '../narration/topic'
import { blankView } from '../model/node-view'
import { plural } from '../util/words'
import { firstWorld, narrated } from './narrated'
import { replayed, type Ring } from './replay'
import type { Excerpt, Span } from './span'
import type { Call, EventOf, Step, Subject } from './types'

/** A step as its author gives it. The tally defaults to the number of calls. */
export type Draft = Omit<Step, 'nodes' | 'atMs' | 'tally' | 'calls'> & Partial<Pick<Step, 'atMs' | 'tally' | 'calls'>>

/** A step that is yet to be added, with the lab time of its event; undefined if it has none. */
export type Phase = readonly [atMs: number | undefined, add: () => void]

/** Events this close together count as simultaneous, so that jitter does not reorder the steps from run to run. */
export const SIMULTANEOUS_MS = 100

/** The events that steps may show in another order than they happened. */
const isPointerEvent = ({ type }: Recorded): boolean =>
  type === 'successors-changed' || type === 'predecessor-changed' || type === 'fingers-changed' || type === 'peer-dead'

export class Script {
  readonly span: Span
  readonly keys: KeyListing | null
  readonly replicated: KeyListing | null
  /** Whether overlapping actions have no simple explanation. The steps then give no reason that is about this ring. */
  readonly isOverlapping: boolean
  readonly steps: Step[] = []
  /** The ring after the events applied so far. */
  ring: Ring
  /** The sides of the partition that the steps are about. While it `isCut`, each side is a ring of its own. */
  partition: { readonly sides: Sides; readonly isCut: boolean } | null = null
  /** The action that the steps narrate, and the node that it happened to. */
  action: Pick<Topic, 'kind' | 'actor'> = { kind: 'join', actor: '' }
  /** Steps that come between the others, in the order of their times. */
  #interruptions: Phase[] = []
  readonly #applied = new Set<Recorded>()
  readonly #subjects: ReadonlySet<Id>
  /** The ring at the subject's first moment. */
  readonly #first: World
  readonly #seq: number
  #atMs: number
  /** The label of an entry of a successor list. */
  readonly entryLabel: (id: Id) => string

  /** Steps apply the state changes of `subjects` themselves, unless actions overlap. All others are applied as time passes. */
  constructor(
    span: Span,
    { keys, replicated = null }: Pick<Excerpt, 'keys' | 'replicated'>,
    { atMs, seq }: Pick<Subject, 'atMs' | 'seq'>,
    subjects: readonly Id[] = []
  ) {
    this.span = span
    this.keys = keys
    this.replicated = replicated
    this.ring = span.ring
    const { origin, earlier, events } = span
    this.isOverlapping = !isAtRest(origin) || !isSimple([...earlier, ...events], ringStateOf(origin).sides)
    this.#first = firstWorld(span, seq)
    this.#seq = seq
    this.#atMs = atMs
    this.#subjects = new Set(subjects)
    const isPadding = paddingIn({ ...this.last, nodes: [...span.ring.values(), ...this.last.nodes] }, events)
    this.entryLabel = (id) => entryLabel(id, isPadding)
  }

  /** The last whole state of the span. */
  get last(): LabState {
    return this.span.states.at(-1) as LabState
  }

  /** The ring at this step, as the narration reads it. */
  get world(): World {
    // The lab knows neither the state nor the pointers of a foreign node.
    const foreign = (this.last.health.strangers ?? []).map((node) => [node.id, blankView(node, 'running', 0)] as const)
    return { ...this.#first, ring: foreign.length === 0 ? this.ring : new Map([...foreign, ...this.ring]) }
  }

  /** The narration of `action` after the events applied so far. It follows the same range as in slow motion. */
  get narration(): Narration {
    return this.narrationOf(this.replicated ?? this.keys)
  }

  /** The narration of the range of `keys`; without keys, of the actor's. */
  narrationOf(keys: KeyListing | null): Narration {
    const { span, action } = this
    const known = keys === null ? {} : { placement: placementOf(keys), followed: keys.followed ?? [] }
    // The keys and their views are always shown as they were at one moment.
    const applied = span.events.filter((event) => this.#applied.has(event))
    const until = applied.filter((event) => !isPointerEvent(event)).at(-1) ?? { seq: 0, atMs: 0 }
    const events = span.events.flatMap((event) => {
      if (!isPointerEvent(event)) return event.seq <= until.seq ? [event] : []
      return this.#applied.has(event) ? [{ ...event, atMs: until.atMs }] : []
    })
    const topic = { ...action, subject: keys?.end ?? action.actor }
    const { last, world } = narrated(topic, firstWorld(span, this.#seq, known), events, span)
    const narration = framed(last, { ...this.world, sides: world.sides })
    return this.isOverlapping ? { ...narration, isOverlapping: true } : narration
  }

  /** A sentence that is true only if the subject has the ring to itself. */
  alone(claim: string): string {
    return this.isOverlapping ? '' : claim
  }

  /** The span's events of one type that satisfy `fits`. */
  all<T extends Recorded['type']>(type: T, fits: (event: EventOf<T>) => boolean = () => true): EventOf<T>[] {
    return this.span.events.filter((event): event is EventOf<T> => event.type === type && fits(event as EventOf<T>))
  }

  /** The calls with one of these methods that satisfy `fits`. */
  calls(methods: readonly string[], fits: (call: Call) => boolean): Call[] {
    return this.span.calls.filter((call) => methods.includes(call.method) && fits(call))
  }

  /** The call that caused an event, if it was recorded. */
  causeOf({ by }: Recorded): Call[] {
    return by === undefined || by.rpc === 0 ? [] : this.span.calls.filter(({ rpc }) => rpc === by.rpc)
  }

  /** Whether an earlier step lists the call. */
  isListed(call: Call): boolean {
    return this.steps.some(({ calls }) => calls.includes(call))
  }

  /** The events that no step has applied yet. */
  get pending(): Recorded[] {
    return this.span.events.filter((event) => !this.#applied.has(event))
  }

  /** Applies the events of the next step. Steps are ordered by cause, so concurrent events may belong to later ones. */
  apply(events: readonly Recorded[]): void {
    if (events.length === 0) return
    const lastSeq = events.reduce((last, { seq }) => Math.max(last, seq), 0)
    const atMs = events.reduce((last, event) => Math.max(last, event.atMs), 0)
    while ((this.#interruptions[0]?.[0] ?? Infinity) < atMs) this.#interruptions.shift()?.[1]()
    this.#atMs = atMs
    const isOutside = ({ node, after }: EventOf<'node-state'>): boolean =>
      this.isOverlapping || !this.#subjects.has(node) || after === 'crashed'
    for (const event of [...events, ...this.all('node-state', (one) => one.seq < lastSeq && isOutside(one))])
      this.#applied.add(event)
    this.ring = replayed(
      this.span.ring,
      this.span.events.filter((event) => this.#applied.has(event))
    )
  }

  /** Adds each of these steps just before the first later event is applied. */
  interruptWith(phases: readonly Phase[]): void {
    this.#interruptions = [...this.#interruptions, ...phases].sort(([a = 0], [b = 0]) => a - b)
  }

  add({ calls = [], ...draft }: Draft): void {
    const tally = calls.length === 0 ? '' : plural(calls.length, 'call')
    // A step's picture includes all earlier steps, so it shows the ring no earlier than they do.
    const atMs = Math.max(draft.atMs ?? this.#atMs, this.steps.at(-1)?.atMs ?? 0)
    this.steps.push({ tally, calls, ...draft, why: draft.why.trim(), atMs, nodes: inRingOrder(this.ring.values()) })
  }

  /** Adds steps in the order of their times. Simultaneous ones keep the given order, and those without a time come last. */
  inOrder(...phases: readonly Phase[]): void {
    const left = [...phases]
    while (left.length > 0) {
      const times = left.map(([atMs]) => atMs ?? Infinity)
      const next = times.findIndex((atMs) => atMs <= Math.min(...times) + SIMULTANEOUS_MS)
      for (const [, add] of left.splice(next, 1)) add()
    }
  }

  /** Whether a node answers at this step. The lab does not know the state of a foreign node. */
  isUp(id: Id): boolean {
    const state = this.ring.get(id)?.state
    if (state === undefined) return this.#foreign.includes(id)
    return state === 'starting' || LIVE_STATES.includes(state)
  }

  get #foreign(): Id[] {
    return (this.last.health.strangers ?? []).map(({ id }) => id)
  }

  /** The members of the ring at this step, in ring order. */
  get live(): Id[] {
    const nodes = [...this.ring.values()].filter(({ state }) => LIVE_STATES.includes(state))
    return [...nodes.map(({ id }) => id), ...this.#foreign].sort()
  }

  /** Whether the partition has two nodes on different sides. */
  areApart(a: Id, b: Id): boolean {
    const [first, second] = [a, b].map((id) => this.partition?.sides.find((side) => side.includes(id)))
    return first !== undefined && second !== undefined && first !== second
  }

  /** The live nodes on either side of a position, among those that it can reach. */
  neighboursOf(id: Id): [Id, Id] {
    const reachable = this.live.filter((other) => this.partition?.isCut !== true || !this.areApart(id, other))
    const { predecessor, successors } = idealNeighbours(reachable, id, 1)
    return [predecessor, successors[0] ?? id]
  }
}
