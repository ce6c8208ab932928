/** One node, asked over gRPC; the rest of its ring is found from it. */
import { setTimeout as pause } from 'node:timers/promises'
import type { Consistency } from '../../../shared/consistency'
import { type Id, type IdSpace, parseId } from '../../../shared/ids'
import { MAX_NODES } from '../../../shared/limits'
import type { NodeRef, TaskView } from '../../../shared/model'
import { plural } from '../../../shared/util/words'
import type { Neighbours } from '../../chord/messages'
import { ChordError } from '../../chord/errors'
import { OptionError } from '../../startup/options'
import { inlineReader } from '../../lab/import/reader'
import { type BulkDeps, BulkTasks } from '../../host/bulk'
import { hashId } from '../../rpc/wire/hash'
import { allowNetworkOf, parseAddress } from '../../rpc/security/address'
import { RingClient } from '../../rpc/client/client'
import { Credentials } from '../../rpc/security/credentials'
import { secureRefusal } from '../../rpc/security/tls-diagnosis'
import { TorusClient } from '../../interop/torus/client'
import { TorusPeer } from '../../interop/torus/peer'
import { noNode } from '../no-node'
import type { FoundValue, Happening, Import, NodeStatusRow, RingStatus, Target, RequestRoute } from './target'

/** Nodes asked at once while a ring is walked. */
const AT_ONCE = 16
const WATCH_MS = 1000
const STRANGER_MS = 2000
/** What a node does not tell. */
const UNKNOWN = { predecessor: null, successor: null, servedFrom: null, keys: null }

/** A target over the node at `address`, which is shown `credentials`. Throws OptionError, naming the address, when no node of such a ring answers. */
export async function nodeTarget(address: string, space: IdSpace, credentials = Credentials.none): Promise<NodeTarget> {
  const client = new RingClient(address, { space, credentials })
  try {
    await client.ping()
    return new NodeTarget(client, space, credentials)
  } catch (cause) {
    client.close()
    throw new OptionError(await whyNoTarget(address, space, credentials, ChordError.from(cause)))
  }
}

async function whyNoTarget(
  address: string,
  space: IdSpace,
  credentials: Credentials,
  cause: ChordError
): Promise<string> {
  const found = noNode(cause)
  if (found.kind === 'silent') return `no node answers at: ${address}`
  if (found.kind === 'refuses') return `node refuses: ${address}: ${found.why}`
  if (found.kind === 'stranger') {
    const why = await secureRefusal(address, credentials.tls, STRANGER_MS)
    return why === null ? `no node of a ring at: ${address}` : `node refuses: ${address}: ${why}`
  }
  return `node with another id width: ${address} has ids of ${found.bytes} bytes, not of ${space.bits} bits (--bits)`
}

export class NodeTarget implements Target {
  readonly #client: RingClient
  readonly #space: IdSpace
  readonly #credentials: Credentials

  constructor(client: RingClient, space: IdSpace, credentials: Credentials) {
    this.#credentials = credentials
    this.#client = client
    this.#space = space
  }

  put(key: string, value: Uint8Array, ttlMs: number, consistency?: Consistency): Promise<RequestRoute> {
    return timed(() => this.#client.put(key, value, ttlMs, consistency))
  }

  async get(key: string, consistency?: Consistency): Promise<FoundValue> {
    const { found, value, expiresAtMs, ...way } = await timed(() => this.#client.get(key, consistency))
    return { ...way, value: found ? value : null, expiresAtMs: found && expiresAtMs > 0 ? expiresAtMs : null }
  }

  delete(key: string, consistency?: Consistency): Promise<RequestRoute> {
    return timed(() => this.#client.delete(key, consistency))
  }

  async lookup(what: { key: string } | { id: string }): Promise<RequestRoute & { id: Id }> {
    const id = 'key' in what ? hashId(this.#space, what.key) : parseId(this.#space, what.id)
    return { id, ...(await timed(() => this.#client.lookup(id))) }
  }

  async import({ format, text, agree, onProgress: tell, stop }: Import): Promise<TaskView> {
    const { entries, notes } = await inlineReader.read('entries', { format, text })
    const each = async (title: string, put: BulkDeps['put']): Promise<TaskView> => {
      const tasks = new BulkTasks({
        atMs: () => performance.now(),
        hash: (key) => hashId(this.#space, key),
        origin: () => '',
        put,
        lastNumber: () => 0,
        changed: () => tasks.takeChanges().forEach(tell)
      })
      const cancel = (): void => tasks.cancelAll()
      stop.addEventListener('abort', cancel)
      return tasks
        .run({ task: '', title, from: '', source: { kind: 'entries', entries } })
        .finally(() => stop.removeEventListener('abort', cancel))
    }
    let replaced = 0
    const looked = await each('Look for the keys', async (_, key) => {
      if ((await this.#client.get(key)).found) replaced++
    })
    if (looked.state !== 'done') return { ...looked, done: 0 }
    agree({ keys: entries.length, replaced, notes })
    return each('Import', (_, key, value, ttlMs) => this.#client.put(key, value, ttlMs))
  }

  async status(): Promise<RingStatus> {
    const seen = await this.#walk()
    const nodes = [...seen.values()].sort((a, b) => (a.id < b.id ? -1 : 1))
    const live = nodes.filter((node) => node.state !== 'silent')
    const closed = live.filter((node) => node.state === 'refuses').length
    const wrong = live.filter(
      ({ state, successor }, i) => state !== 'refuses' && successor !== live[(i + 1) % live.length]?.id
    )
    const silent = nodes.length - live.length
    const strangers = live.filter((node) => node.state === 'torus').length
    const said = [
      plural(live.length, 'node'),
      wrong.length === 0 ? 'each names the next as its successor' : `${wrong.length} with a wrong successor`,
      ...(silent > 0 ? [`${silent} named by others ${silent === 1 ? 'does' : 'do'} not answer`] : []),
      ...(closed > 0 ? [`${closed} of them ${closed === 1 ? 'refuses' : 'refuse'} to be asked`] : []),
      ...(strangers > 0
        ? [`${strangers} of Torus: no promise holds for the keys that ${strangers === 1 ? 'it owns' : 'they own'}`]
        : [])
    ]
    return { sentence: said.join(' · '), ok: wrong.length === 0 && silent === 0, nodes }
  }

  async watch(tell: (happening: Happening) => void, signal: AbortSignal): Promise<void> {
    let before: RingStatus | null = null
    while (!signal.aborted) {
      const now = await this.status()
      for (const happening of changesBetween(before, now)) tell(happening)
      before = now
      await pause(WATCH_MS, null, { signal }).catch(() => null)
    }
  }

  snapshot(): Promise<string> {
    return Promise.reject(new OptionError('snapshot needs a lab, whose link --at names: a node sees only itself'))
  }

  close(): void {
    this.#client.close()
  }

  /** Every node that is named by one that answers, from this one on. */
  async #walk(): Promise<Map<Id, NodeStatusRow>> {
    const seen = new Map<Id, NodeStatusRow>()
    const first = await this.#client.neighbours()
    seen.set(first.node.id, statusOf({ ...first, node: { ...first.node, address: this.#client.address } }))
    let named = refsIn(first)
    while (named.length > 0 && seen.size < MAX_NODES) {
      const fresh = new Map(named.filter((ref) => !seen.has(ref.id)).map((ref) => [ref.id, ref]))
      named = []
      const refs = [...fresh.values()]
      for (let at = 0; at < refs.length; at += AT_ONCE) {
        const answers = await Promise.all(refs.slice(at, at + AT_ONCE).map((ref) => this.#askOther(ref)))
        for (const { status, refs: more } of answers) {
          seen.set(status.id, status)
          named.push(...more)
        }
      }
    }
    return seen
  }

  async #askOther(ref: NodeRef): Promise<{ status: NodeStatusRow; refs: NodeRef[] }> {
    const client = new RingClient(ref.address, {
      space: this.#space,
      timeoutMs: 2000,
      credentials: this.#credentials
    })
    try {
      const answer = await client.neighbours()
      if (answer.node.id !== ref.id) throw new ChordError('unavailable', `another node lives at ${ref.address}`)
      return { status: statusOf(answer), refs: refsIn(answer) }
    } catch (cause) {
      if (noNode(ChordError.from(cause)).kind !== 'refuses') return this.#askStranger(ref)
      return { status: { ...ref, state: 'refuses', ...UNKNOWN }, refs: [] }
    } finally {
      client.close()
    }
  }

  /** What does not answer us may answer as a node of Torus does. */
  async #askStranger(ref: NodeRef): Promise<{ status: NodeStatusRow; refs: NodeRef[] }> {
    const client = new TorusClient(this.#credentials.token)
    // A person asked for this ring, wherever its nodes are.
    allowNetworkOf(parseAddress(ref.address)?.host ?? ref.address)
    try {
      const { predecessor, successors } = await new TorusPeer(client, Date.now).position(ref.address, STRANGER_MS)
      const beliefs = { predecessor: predecessor?.id ?? null, successor: successors[0]?.id ?? null }
      const refs = predecessor === null ? [...successors] : [predecessor, ...successors]
      return { status: { ...ref, state: 'torus', ...beliefs, servedFrom: null, keys: null }, refs }
    } catch {
      return { status: { ...ref, state: 'silent', ...UNKNOWN }, refs: [] }
    } finally {
      client.close()
    }
  }
}

function refsIn({ predecessor, successors }: Neighbours): NodeRef[] {
  return [predecessor, ...successors].filter(({ address }) => address !== '')
}

function statusOf({ node, predecessor, successors, servedFrom }: Neighbours): NodeStatusRow {
  const successor = successors[0]?.id ?? null
  return { ...node, state: 'running', predecessor: predecessor.id, successor, servedFrom, keys: null }
}

/** What changed on a ring between two looks at it. */
function changesBetween(before: RingStatus | null, now: RingStatus): Happening[] {
  const was = new Map(before?.nodes.map((node) => [node.id, node]))
  const found: Happening[] = []
  for (const node of now.nodes) {
    const old = was.get(node.id)
    was.delete(node.id)
    if (JSON.stringify(old) === JSON.stringify(node)) continue
    const what = old === undefined ? 'seen' : old.state === node.state ? 'changed' : `now ${node.state}`
    const text = `${node.id.slice(0, 8)} ${what}: ${node.address} predecessor ${short(node.predecessor)} successor ${short(node.successor)}`
    found.push({ text, data: { type: 'node', ...node } })
  }
  for (const node of was.values()) {
    found.push({ text: `${node.id.slice(0, 8)} gone: ${node.address}`, data: { type: 'node-gone', id: node.id } })
  }
  if (before?.sentence !== now.sentence) {
    found.push({ text: now.sentence, data: { type: 'ring', ok: now.ok, sentence: now.sentence } })
  }
  return found
}

const short = (id: Id | null): string => id?.slice(0, 8) ?? 'none'

async function timed<R extends { owner: NodeRef; path: NodeRef[] }>(
  ask: () => Promise<R>
): Promise<R & { tookMs: number }> {
  const startedMs = performance.now()
  const answer = await ask()
  return { ...answer, tookMs: performance.now() - startedMs }
}
