/**
 * The search that precedes a decision without a majority. The dead members may have chosen a newer view before they
 * died, on the other side of a partition. Silence is no evidence against that, so the decision waits until every node
 * that the search finds has answered, is proven dead, or is declared gone.
 */
import { clockwiseFrom, type Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { keepNewest } from '../../../shared/util/bounded-map'
import { ChordError } from '../errors'
import { probeLiveness } from '../failure-evidence'
import type { Peers } from '../peers'
import type { Prober } from '../prober'
import type { Ring } from '../ring/ring'
import type { MemberLiveness } from './member-liveness'
import type { Replica } from './replica'
import type { Suspects } from './suspects'
import { textOf, type View } from './view'

/** How many nodes a search finds by following ring pointers. Their suspects come on top. */
const MAX_NEIGHBOURS = 32
/** How many addresses a search contacts in all. Any further node counts as silent. */
const MAX_CONTACTS = 256
/** How often a search queries a node. It needs an answer from every one, so on lossy links one attempt would never do. */
const ATTEMPTS = 4
/** The number of views whose last search is remembered. */
const MAX_VIEWS = 64

export interface ViewSearchDeps {
  readonly self: NodeRef
  readonly ring: Ring
  readonly peers: Peers
  readonly prober: Prober
  readonly replica: Replica
  readonly liveness: MemberLiveness
  readonly suspects: Suspects
}

export class ViewSearch {
  readonly #deps: ViewSearchDeps
  readonly #silent = new Map<string, readonly NodeRef[]>()

  constructor(deps: ViewSearchDeps) {
    this.#deps = deps
  }

  /** Installs the newer views that other nodes know. Resolves to whether no node was silent; never rejects. */
  async search(view: View): Promise<boolean> {
    const silent = await new Search(this.#deps, view).run()
    if (silent.length === 0) this.#silent.delete(textOf(view))
    else this.#silent.set(textOf(view), silent)
    keepNewest(this.#silent, MAX_VIEWS)
    return silent.length === 0
  }

  get hasFoundSilent(): boolean {
    return this.#silent.size > 0
  }

  /** The nodes that were silent in the last search for a successor of this view. */
  silentFor(view: View): readonly NodeRef[] {
    return this.#silent.get(textOf(view)) ?? []
  }
}

/** What one query found out about a node, and the other nodes that it named. */
interface Outcome {
  readonly state: 'answered' | 'ended' | 'silent'
  /** Whether a lost message may explain the silence. */
  readonly mayBeLost?: true
  readonly suspects?: readonly NodeRef[]
  readonly pointers?: readonly NodeRef[]
}

/** One search. It bypasses the failure detector, whose verdicts may be old and would disturb the ring. */
class Search {
  readonly #deps: ViewSearchDeps
  readonly #view: View
  /** Ids with their addresses, because a node that restarted may be listed at its old and its new one. */
  readonly #contacted = new Set<string>()
  readonly #answered = new Set<Id>()
  readonly #silent = new Map<Id, NodeRef>()
  #neighbours = 0

  constructor(deps: ViewSearchDeps, view: View) {
    this.#deps = deps
    this.#view = view
  }

  /** Resolves to the silent nodes. */
  async run(): Promise<NodeRef[]> {
    const { ring, peers, suspects, liveness } = this.#deps
    const pointers = [ring.state.pred, ...ring.state.succ].map((id) => peers.ref(id))
    await this.#visitAll([...this.#view.members, ...suspects.all], pointers)
    // During a partition, the nodes that found the other side silent may have stopped too. Without a sign of one, old
    // addresses are left alone: a machine that was retired long ago would block the decision.
    if (this.#answered.size === 0 || this.#view.members.some((one) => liveness.wasSilent(one))) {
      const clockwise = clockwiseFrom(this.#view.start)
      const known = peers.known().sort((a, b) => clockwise(a.id, b.id))
      await this.#visitAll(known.filter(({ id }) => !peers.isDead(id)).slice(0, MAX_NEIGHBOURS), [])
    }
    return [...this.#silent.values()]
      .filter(({ id }) => !this.#answered.has(id) && !this.#hasEnded(id))
      .sort((a, b) => (a.id < b.id ? -1 : 1))
  }

  async #visitAll(suspects: readonly NodeRef[], neighbours: readonly NodeRef[]): Promise<void> {
    const visits = suspects.filter((one) => this.#claim(one))
    for (const one of neighbours) {
      if (this.#neighbours === MAX_NEIGHBOURS || !this.#claim(one)) continue
      this.#neighbours++
      visits.push(one)
    }
    await Promise.all(visits.map(({ id, address }) => this.#visit({ id, address })))
  }

  /** Whether the node has yet to be contacted at this address. If so, the caller must do that. */
  #claim(node: NodeRef): boolean {
    const { self, peers } = this.#deps
    const name = `${node.id} ${node.address}`
    if (node.id === self.id || node.address === '' || !peers.isGenuine(node)) return false
    if (this.#contacted.has(name)) return false
    if (this.#contacted.size === MAX_CONTACTS) {
      this.#silent.set(node.id, { id: node.id, address: node.address })
      return false
    }
    this.#contacted.add(name)
    return true
  }

  async #visit(node: NodeRef): Promise<void> {
    const attempts = this.#deps.peers.isSilent(node.id) ? 1 : ATTEMPTS
    let outcome = await this.#query(node)
    for (let attempt = 1; attempt < attempts && outcome.mayBeLost; attempt++) outcome = await this.#query(node)
    if (outcome.state === 'answered') this.#answered.add(node.id)
    else if (outcome.state === 'silent') this.#silent.set(node.id, node)
    await this.#visitAll(outcome.suspects ?? [], outcome.pointers ?? [])
  }

  /** Asks the node once for its views, its suspects and its pointers, and installs the views. */
  async #query(node: NodeRef): Promise<Outcome> {
    const { peers, replica, prober } = this.#deps
    const { start, end } = this.#view
    const [known, around] = await Promise.allSettled([
      peers.callAt(node, 'viewsOf', { start, end }, peers.timeoutMs),
      peers.callAt(node, 'neighbours', {}, peers.timeoutMs)
    ])
    if (known.status === 'rejected') {
      // `off-ring` comes from another node at that address.
      if (isOffRing(known) || this.#hasEnded(node.id)) return { state: 'ended' }
      const isRefused = (await probeLiveness(prober, node, peers.timeoutMs)) === 'refused'
      return isRefused ? { state: 'ended' } : { state: 'silent', mayBeLost: true }
    }
    const { views, ceilingMs, silent } = known.value
    replica.install(views)
    replica.noteCeiling(ceilingMs)
    // A node that is joining or leaving has no pointers.
    if (around.status === 'rejected' && !isOffRing(around))
      return { state: 'silent', mayBeLost: true, suspects: silent }
    const pointers = around.status === 'fulfilled' ? [around.value.predecessor, ...around.value.successors] : []
    return { state: 'answered', suspects: silent, pointers }
  }

  /** Whether the node is declared gone, or was proven dead and has not been heard from since. */
  #hasEnded(id: Id): boolean {
    const { peers, liveness } = this.#deps
    if (peers.gone.has(id) || peers.isDead(id)) return true
    const member = this.#view.members.find((one) => one.id === id)
    return member !== undefined && liveness.isDead(member) && ['', member.life].includes(peers.incarnationOf(id).life)
  }
}

function isOffRing({ reason }: PromiseRejectedResult): boolean {
  return ChordError.from(reason).code === 'off-ring'
}
