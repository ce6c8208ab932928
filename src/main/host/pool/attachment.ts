/** A ring of other processes: its nodes are found from one of them, and those that come later from those that name them. */
import type { Id, IdSpace } from '../../../shared/ids'
import { MAX_NODES } from '../../../shared/limits'
import type { LabSettings, NodeRef, NodeView } from '../../../shared/model'
import type { Neighbours } from '../../chord/messages'
import { failureOf, LabFailure } from '../failure'
import { inParallel } from '../../util/parallel'
import type { HostBatch } from '../protocol'
import { AttachedNode, noRingAt } from '../remote/attached-node'
import type { Credentials } from '../../rpc/security/credentials'
import { secureRefusal } from '../../rpc/security/tls-diagnosis'
import { RingClient } from '../../rpc/client/client'

/** Pause between two looks at the ring, ms. */
const LOOK_MS = 1000
/** How long a node may take to say who its neighbours are, ms, and how many are asked at once. */
const ANSWER_MS = 3000
const AT_ONCE = 16

export interface AttachmentOptions {
  readonly space: IdSpace
  /** What the nodes are shown. */
  readonly credentials: Credentials
  readonly zeroMs: number
  atMs(): number
  /** Whether another host has the node. */
  isOurs(id: Id): boolean
  send(node: AttachedNode, batch: HostBatch): void
}

export class Attachment {
  readonly nodes = new Map<Id, AttachedNode>()
  /** Copies of each record, by the word of the node that the ring was found by. */
  copies = 1
  readonly #options: AttachmentOptions
  #timer: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(options: AttachmentOptions) {
    this.#options = options
  }

  /** Finds the ring. Rejects with LabFailure, naming the address, when no node of such a ring answers there. */
  async begin(address: string): Promise<void> {
    const first = await this.#ask(address).catch(async (cause: unknown) => {
      const why = await secureRefusal(address, this.#options.credentials.tls, ANSWER_MS)
      throw noRingAt(address, why === null ? cause : new LabFailure('unavailable', why))
    })
    this.copies = Math.max(1, first.copies)
    // It is reached by the address that somebody typed, whatever it calls itself.
    await this.#find([{ ref: { id: first.node.id, address }, answer: first }])
    this.#lookAgain()
  }

  /** Lets go of the ring; its nodes go on. */
  async close(): Promise<void> {
    this.#isClosed = true
    clearTimeout(this.#timer)
    await Promise.all([...this.nodes.values()].map((node) => node.close()))
  }

  #lookAgain(): void {
    if (this.#isClosed) return
    this.#timer = setTimeout(() => void this.#look().finally(() => this.#lookAgain()), LOOK_MS)
    this.#timer.unref()
  }

  /** Asks those that tell nothing by themselves, and those that name somebody whom nobody here knows. */
  async #look(): Promise<void> {
    const isKnown = (id: Id): boolean => this.nodes.has(id) || this.#options.isOurs(id)
    const asked = [...this.nodes.values()].filter(
      ({ view, answers }) => !answers || ![view.predecessor, ...view.successors].every(isKnown)
    )
    const named: Found[] = []
    await inParallel(asked, AT_ONCE, async (node) => {
      try {
        const answer = await this.#ask(node.ref.address)
        if (answer.node.id !== node.ref.id) return node.silent(`another node lives there: ${answer.node.id}`)
        node.see(answer)
        named.push({ ref: node.ref, answer })
      } catch (cause) {
        if (!node.answers) node.silent(failureOf(cause).message)
      }
    })
    await this.#find(named)
  }

  /** Takes in whoever answers, and whomever they name. */
  async #find(found: Found[]): Promise<void> {
    const tried = new Set(found.map(({ ref }) => ref.id))
    // Lines are opened while the search goes on.
    const opening: Promise<void>[] = []
    let next = found
    while (next.length > 0 && !this.#isClosed) {
      const fresh = next.filter(({ ref }) => !this.nodes.has(ref.id) && !this.#options.isOurs(ref.id))
      opening.push(inParallel(fresh, AT_ONCE, (one) => this.#takeIn(one)))
      const refs = new Map(next.flatMap(({ answer }) => refsIn(answer)).map((ref) => [ref.id, ref]))
      next = []
      const strangers = [...refs.values()].filter(
        ({ id }) => !tried.has(id) && !this.nodes.has(id) && !this.#options.isOurs(id)
      )
      await inParallel(strangers, AT_ONCE, async (ref) => {
        tried.add(ref.id)
        // Who is named and does not answer may be gone, or out of reach from here: nothing is known of it.
        const answer = await this.#ask(ref.address).catch(() => null)
        if (answer?.node.id === ref.id) next.push({ ref, answer })
      })
    }
    await Promise.all(opening)
  }

  async #takeIn({ ref, answer }: Found): Promise<void> {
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

  async #ask(address: string): Promise<Neighbours> {
    const { space, credentials } = this.#options
    const client = new RingClient(address, { space, timeoutMs: ANSWER_MS, credentials })
    try {
      return await client.neighbours()
    } finally {
      client.close()
    }
  }
}

interface Found {
  ref: NodeRef
  answer: Neighbours
}

/** Those who are named, dead ones that nobody has taken off included. */
function refsIn({ predecessor, successors }: Neighbours): NodeRef[] {
  return [predecessor, ...successors].filter(({ address }) => address !== '')
}

/** The settings that the nodes of a ring show: lists of successors that are full, and how many copies they keep. */
export function settingsOf(nodes: readonly NodeView[], replicas: number, settings: LabSettings): LabSettings {
  const listed = Math.max(...nodes.map(({ successors }) => successors.length))
  return { ...settings, successors: nodes.length - 1 > listed ? listed : settings.successors, replicas }
}
