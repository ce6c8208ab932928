/**
 * What the lab knows of a request beside the node that asked: which copies its owner turned to, and, where it failed, why it got
 * no further. Nodes see their own calls alone; the lab sees all of them, and the cuts.
 */
import type { ContactedView, RequestRef, StopView } from '../../../shared/request-path'
import { type Id, inArc, shortId } from '../../../shared/ids'
import { LIVE_STATES, type LookupView, type NodeView } from '../../../shared/model'
import { type RpcColumns, tracedRpcAt } from '../../../shared/recording/rpc-columns'
import { processNumbers } from '../../host/trace-ids'
import type { LabModel } from './model'

/** No request takes longer than its calls are remembered, ms. */
const REMEMBERED_MS = 6000
/** By the clock of another machine a call may seem to end so long before its request began, ms. */
const CLOCK_ERROR_MS = 250
/** What an owner asks of those who keep copies. */
const COPY_METHODS: ReadonlySet<string> = new Set(['confirm', 'replicate'])

type Known = Pick<LabModel, 'nodes' | 'truth' | 'health' | 'requests'>

export class RequestTraces {
  readonly #model: Known
  #recent: RpcColumns[] = []
  #answered = 0
  readonly #nextTrace = processNumbers({ next: Math.random })

  constructor(model: Known & Pick<LabModel, 'listenCalls' | 'atMs'>) {
    this.#model = model
    model.listenCalls((calls) => {
      this.#recent = [...this.#endedAfter(model.atMs() - REMEMBERED_MS), calls]
    })
  }

  /** Names the next answered request. The lab does the numbering, because each host counts from the start. */
  nextName(): string {
    return String(++this.#answered)
  }

  #endedAfter(sinceMs: number): RpcColumns[] {
    return this.#recent.filter(({ atMs }) => (atMs[atMs.length - 1] ?? 0) > sinceMs)
  }

  /** Runs a request under a trace of its own, so that messages of it that are held meanwhile can be told by it. */
  async during<T>(request: RequestRef, work: (trace: number) => Promise<T>): Promise<T> {
    const trace = this.#nextTrace()
    const { requests } = this.#model
    requests.set(trace, request)
    return work(trace).finally(() => requests.delete(trace))
  }

  /** The request as everybody is told of it. */
  whole(lookup: LookupView): LookupView {
    const asked = this.contacted(lookup)
    return lookup.ok ? { ...lookup, asked } : { ...lookup, asked, stopped: stopOf(lookup, this.#model) }
  }

  /** Who was asked, as far as their calls were told by now: those to copies mostly are a moment after the answer. */
  contacted(lookup: LookupView): ContactedView[] {
    return [...nodesOnTheWay(lookup), ...this.#copiesAsked(lookup)]
  }

  #copiesAsked({ trace, target, owner, atMs }: LookupView): ContactedView[] {
    if (trace === undefined || owner === null) return []
    const members = holdersOf(target, owner, this.#model.nodes).slice(1)
    if (members.length === 0) return []
    const calls = new Map<Id, ContactedView>()
    for (const columns of this.#endedAfter(atMs - CLOCK_ERROR_MS))
      for (let row = columns.trace.indexOf(trace); row >= 0; row = columns.trace.indexOf(trace, row + 1)) {
        const { from, to, method, ok, error, tookMs } = tracedRpcAt(columns, row)
        if (from !== owner || !COPY_METHODS.has(method) || !members.includes(to)) continue
        const answer = ok ? 'answered' : error === 'timeout' ? 'late' : 'gone'
        calls.set(to, { node: to, by: owner, role: 'copy', answer, tookMs })
      }
    // One question of an owner may answer several requests: then this one had none of its own.
    if (calls.size === 0) return []
    return members.map(
      (node) => calls.get(node) ?? { node, by: owner, role: 'copy' as const, answer: 'open' as const, tookMs: null }
    )
  }
}

function nodesOnTheWay({ path, ok, origin, owner, tookMs }: LookupView): ContactedView[] {
  const isOwner = (via: string): boolean => via === 'owner' || via === 'predecessor'
  const last = path.map(({ via }) => isOwner(via)).lastIndexOf(true)
  const asked = path.map((hop, i): ContactedView => {
    const role = isOwner(hop.via) ? 'owner' : 'way'
    const isDone = role === 'way' || (ok && i === last)
    const answer = hop.ok ? (isDone ? 'answered' : 'refused') : (hop.end ?? 'refused')
    return { node: hop.to, by: hop.from, role, answer, tookMs: hop.tookMs }
  })
  if (owner !== origin || asked.some(({ node }) => node === origin)) return asked
  return [...asked, { node: origin, by: origin, role: 'owner', answer: 'answered', tookMs }]
}

/** Who keeps copies of an id, its owner first. */
function holdersOf(target: Id, owner: Id, nodes: ReadonlyMap<Id, NodeView>): Id[] {
  const view = nodes.get(owner)?.views?.find(({ start, end }) => inArc(start, target, end))
  return view === undefined ? [owner] : view.members.map(({ id }) => id)
}

/** Where a request stopped, by what the lab knows of the nodes that it needed. */
function stopOf({ origin, target, path, result }: LookupView, { nodes, truth, health }: Known): StopView {
  const failed = path.filter(({ ok }) => !ok).at(-1)
  const at = failed?.from ?? path.at(-1)?.to ?? origin
  const next = failed?.to ?? null
  const side = health.sides?.find((one) => one.nodes.includes(origin))?.nodes
  const isLive = (id: Id): boolean => LIVE_STATES.includes(nodes.get(id)?.state ?? 'failed')
  const inReach = (id: Id): boolean => isLive(id) && (side === undefined || side.includes(id))
  // Whoever owned it when all nodes could be reached: on each side of a split somebody takes its place.
  const owner = truth.ownerOf(target) ?? origin
  const copies = holdersOf(target, owner, nodes).map((node) => ({ node, inReach: inReach(node) }))
  return { at, next, ...reasonOf(), copies }

  function reasonOf(): Pick<StopView, 'why' | 'help'> {
    const name = shortId(owner)
    if (side !== undefined && !inReach(owner)) {
      const there = health.sides?.find((one) => one.nodes.includes(owner))?.nodes ?? []
      const canAnswer = copies.filter(({ node }) => there.includes(node)).length * 2 > copies.length
      const ask = canAnswer ? `, or ask a node of the other side, such as ${name}` : ''
      return { why: `Its owner, ${name}, is on the other side of the split.`, help: `Heal the split${ask}.` }
    }
    const gone = copies.filter((one) => !one.inReach).length
    if (copies.length > 1 && gone * 2 >= copies.length)
      return { why: `${gone} of its ${copies.length} copies are out of reach.`, help: 'Bring one of their nodes back.' }
    const state = next === null ? undefined : nodes.get(next)?.state
    const who = next === null ? '' : shortId(next)
    if (state === 'hung') {
      const hasCopies = nodes.get(next as Id)?.views !== undefined
      const help = hasCopies ? 'Ask again soon: the others take its place.' : 'Wake it, or declare it gone.'
      return { why: `${who} is frozen and never answers.`, help }
    }
    if (state !== undefined && !isLive(next as Id))
      return { why: `${who} is gone, and its place was not taken yet.`, help: 'Ask again when the ring is whole.' }
    if (failed?.end === 'late')
      return { why: `${who} did not answer in time.`, help: 'It lives: ask again, or take back what slows it down.' }
    return { why: `${result.charAt(0).toUpperCase()}${result.slice(1)}.`, help: '' }
  }
}
