/** Attaches to a ring of external processes, and keeps discovering its nodes through their neighbours. */
import { type Id, type IdSpace, widthsOfBytes, exactLabel } from '../../../shared/ring/ids'
import { MAX_NODES } from '../../../shared/ring/limits'
import type { LabSettings, NodeRef, NodeView } from '../../../shared/model/types'
import { reportedProblem } from '../../../shared/wording/node-problems'
import { silentIn } from '../../../shared/model/range-waits'
import type { Neighbours } from '../../chord/messages'
import { failureOf, LabFailure } from '../../host/protocol/failure'
import { inParallel } from '../../util/parallel'
import type { HostBatch } from '../../host/protocol/batch'
import { AttachedNode } from '../remote/attached-node'
import type { Credentials } from '../../rpc/security/credentials'
import { RingClient } from '../../rpc/client/client'
import type { Problem } from '../../../shared/model/reasons'
import { diagnose, noNodeText } from '../../rpc/client/no-node'
import { ChordError } from '../../chord/errors'
import { accountRefusal } from '../../rpc/security/account-check'

/** The pause between two polls of the ring. */
const POLL_MS = 1000
/** The timeout of a `neighbours` call, and how many run concurrently. */
const ANSWER_MS = 3000
const AT_ONCE = 16

export interface AttachmentOptions {
  readonly space: IdSpace
  /** The credentials to present to the nodes. */
  readonly credentials: Credentials
  readonly zeroMs: number
  atMs(): number
  /** Whether another host has the node. */
  isOurs(id: Id): boolean
  send(node: AttachedNode, batch: HostBatch): void
}

export class Attachment {
  readonly nodes = new Map<Id, AttachedNode>()
  /** The replica count, according to the first node that was contacted. */
  replicas = 1
  readonly #options: AttachmentOptions
  #timer: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(options: AttachmentOptions) {
    this.#options = options
  }

  /** Discovers the ring. Rejects with a LabFailure that names the address if no compatible node answers there. */
  async begin(address: string): Promise<void> {
    const first = await this.#neighboursOf(address).catch(async (cause: unknown) => {
      throw await noRingAt(address, ChordError.from(cause), this.#options.credentials)
    })
    this.replicas = Math.max(1, first.copies)
    // Use the address that the user typed, whatever address the node advertises.
    await this.#find([{ ref: { id: first.node.id, address }, answer: first }])
    this.#schedulePoll()
  }

  /** Detaches from the ring. Its nodes keep running. */
  async close(): Promise<void> {
    this.#isClosed = true
    clearTimeout(this.#timer)
    await Promise.all([...this.nodes.values()].map((node) => node.close()))
  }

  #schedulePoll(): void {
    if (this.#isClosed) return
    this.#timer = setTimeout(() => void this.#poll().finally(() => this.#schedulePoll()), POLL_MS)
    this.#timer.unref()
  }

  /** Polls the nodes that send no batches, and those that point to an unknown or unreachable node. */
  async #poll(): Promise<void> {
    await this.#listSilent()
    const isKnown = (id: Id): boolean => this.nodes.get(id)?.isUnreachable === false || this.#options.isOurs(id)
    const polled = [...this.nodes.values()].filter(
      ({ view, answers, refusesPolls }) =>
        !refusesPolls && (!answers || ![view.predecessor, ...view.successors].every(isKnown))
    )
    const named: Found[] = []
    await inParallel(polled, AT_ONCE, async (node) => {
      try {
        const answer = await this.#neighboursOf(node.ref.address)
        if (answer.node.id !== node.ref.id)
          return node.silent({ message: `another node has this address: ${exactLabel(answer.node.id)}` })
        await node.see(node.ref.address, answer, node.view.outside && (await this.#problemAt(node.ref.address)))
        named.push({ ref: node.ref, answer })
      } catch (cause) {
        if (!node.answers) node.silent(failureOf(cause))
      }
    })
    await this.#find(named)
  }

  /** Lists the nodes that went silent before the lab attached, so that the user can declare them gone. */
  async #listSilent(): Promise<void> {
    const named = [...this.nodes.values()]
      .filter(({ answers }) => answers)
      .flatMap(({ view }) => [...(view.silent ?? []), ...silentIn(view.waits ?? [])])
    for (const ref of named) if (this.#isNew(ref)) await this.#add(ref, null)
  }

  #isNew({ id }: NodeRef): boolean {
    return !this.nodes.has(id) && !this.#options.isOurs(id)
  }

  /** Whether the node is listed at another address, where it no longer answers. */
  #mayHaveMoved({ id, address }: NodeRef): boolean {
    const node = this.nodes.get(id)
    return node !== undefined && node.isUnreachable && node.ref.address !== address
  }

  /** Adds the nodes that answered and, transitively, their neighbours. */
  async #find(found: Found[]): Promise<void> {
    const tried = new Set(found.map(({ ref }) => ref.id))
    // Open connections while the search continues.
    const opening: Promise<void>[] = []
    let next = found
    while (next.length > 0 && !this.#isClosed) {
      const fresh = next.filter(({ ref }) => this.#isNew(ref) || this.#mayHaveMoved(ref))
      opening.push(
        inParallel(
          fresh,
          AT_ONCE,
          ({ ref, answer }) => this.nodes.get(ref.id)?.see(ref.address, answer) ?? this.#add(ref, answer)
        )
      )
      const refs = new Map(next.flatMap(({ answer }) => refsIn(answer)).map((ref) => [ref.id, ref]))
      next = []
      const unknown = [...refs.values()].filter(
        (ref) => !tried.has(ref.id) && (this.#isNew(ref) || this.#mayHaveMoved(ref))
      )
      await inParallel(unknown, AT_ONCE, async (ref) => {
        tried.add(ref.id)
        // A neighbour that does not answer may be dead or just unreachable from here, so it stays unknown.
        const answer = await this.#neighboursOf(ref.address).catch(() => null)
        if (answer?.node.id === ref.id) next.push({ ref, answer })
      })
    }
    await Promise.all(opening)
  }

  async #add(ref: NodeRef, answer: Neighbours | null): Promise<void> {
    if (this.nodes.size >= MAX_NODES || this.#isClosed) return
    const { credentials, zeroMs, atMs, send } = this.#options
    const node: AttachedNode = new AttachedNode(ref, answer, {
      credentials,
      zeroMs,
      atMs,
      send: (batch) => send(node, batch)
    })
    this.nodes.set(ref.id, node)
    await node.open()
  }

  #neighboursOf(address: string): Promise<Neighbours> {
    return this.#call(address, (client) => client.neighbours())
  }

  /** A node that sends no batches reports its problems only in the reply to a ping. */
  async #problemAt(address: string): Promise<Problem | undefined> {
    const pong = await this.#call(address, (client) => client.ping()).catch(() => null)
    return reportedProblem(pong ?? {})
  }

  async #call<T>(address: string, send: (client: RingClient) => Promise<T>): Promise<T> {
    const { space, credentials } = this.#options
    const client = new RingClient(address, { space, timeoutMs: ANSWER_MS, credentials })
    try {
      return await send(client)
    } finally {
      client.close()
    }
  }
}

interface Found {
  ref: NodeRef
  answer: Neighbours
}

/** The neighbours in a reply, including dead ones that have not been removed yet. */
function refsIn({ predecessor, successors }: Neighbours): NodeRef[] {
  return [predecessor, ...successors].filter(({ address }) => address !== '')
}

/** Infers a ring's settings from its nodes: the length of full successor lists, and the replica count. */
export function settingsOf(nodes: readonly NodeView[], replicas: number, settings: LabSettings): LabSettings {
  const listed = Math.max(...nodes.map(({ successors }) => successors.length))
  return { ...settings, successors: nodes.length - 1 > listed ? listed : settings.successors, replicas }
}

/** Turns the failure of the first contact into an error that names the address. */
async function noRingAt(address: string, error: ChordError, { tls }: Credentials): Promise<LabFailure> {
  const found = await diagnose(address, error, tls, ANSWER_MS)
  if (found.kind === 'width')
    return new LabFailure(
      'conflict',
      `ring with another id width: ${address} has ids of ${widthsOfBytes(found.bytes)} bits`
    )
  if (found.kind !== 'foreign') return new LabFailure('unavailable', noNodeText(address, found))
  return new LabFailure(
    'unavailable',
    accountRefusal(address) ?? `no ring node answers at ${address}: ${error.message}`
  )
}
