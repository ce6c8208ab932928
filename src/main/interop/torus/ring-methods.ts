/** The ring methods of the Torus service. */
import { between, distance, fingerStart, type Id, nextId, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import type { Neighbours } from '../../chord/messages'
import type { TorusMethods } from '../../rpc/server/torus-service'
import type { FacadeDeps } from './deps'
import { idFromBytes, idToBytes, lifeOf, nodeFromWire, nodeToWire } from './ids'
import { TORUS_TIMEOUT_MS } from './client'

type RingMethod =
  | 'FindSuccessor'
  | 'FindSuccessorWithPath'
  | 'GetPredecessor'
  | 'GetSuccessorList'
  | 'Notify'
  | 'Ping'
  | 'GetNodeInfo'
  | 'ClosestPrecedingFinger'
  | 'LookupPath'
  | 'GetFingerTable'
  | 'NotifyPredecessorLeaving'
  | 'NotifySuccessorLeaving'
  | 'NotifyNodeLeaving'

export function ringMethods(deps: FacadeDeps): Pick<TorusMethods, RingMethod> {
  const { self, handler, unnamedValues, wall } = deps
  return {
    ...lookups(deps),
    ...leaving(deps),
    async GetPredecessor() {
      const { predecessor } = await neighbours(deps)
      return predecessor.id === self.id || predecessor.address === '' ? {} : { predecessor: nodeToWire(predecessor) }
    },
    async GetSuccessorList() {
      const { successors } = await neighbours(deps)
      return { successors: successors.filter(({ address }) => address !== '').map(nodeToWire) }
    },
    Notify: ({ node }) => notify(deps, nodeFromWire(node, 'node')),
    async Ping() {
      // A hung node must not answer this either.
      await handler.handle('ping', {}, TORUS_TIMEOUT_MS)
      return { message: 'pong', timestamp: Math.floor(wall() / 1000) }
    },
    async GetNodeInfo() {
      await handler.handle('ping', {}, TORUS_TIMEOUT_MS)
      const counts = { keyCount: deps.keyCount(), replicaCount: deps.replicaCount() + unnamedValues.size }
      return { node: { ...nodeToWire(self), httpPort: deps.httpPort(), ...counts } }
    },
    async GetFingerTable() {
      await handler.handle('ping', {}, TORUS_TIMEOUT_MS)
      const refs = await knownRefs(deps)
      const entries = deps.fingers().flatMap(({ from, to, node }) => {
        const wire = nodeToWire(refs.get(node) ?? { id: node, address: '' })
        return Array.from({ length: to - from + 1 }, (_, i) => ({
          start: idToBytes(fingerStart(SPACE_160, self.id, from + i)),
          node: wire,
          index: from + i
        }))
      })
      return { entries: entries.filter(({ node }) => node.host !== '') }
    }
  }
}

type Lookups = Pick<TorusMethods, 'FindSuccessor' | 'FindSuccessorWithPath' | 'ClosestPrecedingFinger' | 'LookupPath'>

function lookups(deps: FacadeDeps): Lookups {
  const { self, handler, hash } = deps
  const find = async (id: Id, timeoutMs: number): Promise<{ owner: NodeRef; path: NodeRef[] }> => {
    const found = await handler.handle('lookup', { id }, timeoutMs)
    // A returning Torus node looks up its own id. If it got itself as the answer, it would form a ring of its own.
    return found.owner.id === id ? handler.handle('lookup', { id: nextId(SPACE_160, id) }, timeoutMs) : found
  }
  return {
    async FindSuccessor({ id }, timeoutMs) {
      return { successor: nodeToWire((await find(idFromBytes(id), timeoutMs)).owner) }
    },
    async FindSuccessorWithPath({ id }, timeoutMs) {
      const { owner, path } = await find(idFromBytes(id), timeoutMs)
      return { successor: nodeToWire(owner), path: path.map(nodeToWire) }
    },
    async ClosestPrecedingFinger({ id: bytes }) {
      const id = idFromBytes(bytes)
      const refs = [...(await knownRefs(deps)).values()].filter((ref) => between(self.id, ref.id, id))
      const far = (ref: NodeRef): bigint => distance(SPACE_160, self.id, ref.id)
      const best = refs.reduce((a, b) => (far(a) < far(b) ? b : a), self)
      return { node: nodeToWire(best) }
    },
    async LookupPath({ key }, timeoutMs) {
      if (key === '') throw new ChordError('invalid', 'key cannot be empty')
      const id = hash(key)
      const { owner, path } = await handler.handle('lookup', { id }, timeoutMs)
      return {
        key,
        keyHash: idToBytes(id),
        responsibleNode: nodeToWire(owner),
        path: path.map(nodeToWire),
        hops: Math.max(0, path.length - 1)
      }
    }
  }
}

type Leaving = Pick<TorusMethods, 'NotifyPredecessorLeaving' | 'NotifySuccessorLeaving' | 'NotifyNodeLeaving'>

/** These notices apply only to Torus nodes. A lab node announces its own departure, and cannot be evicted by them. */
function leaving(deps: FacadeDeps): Leaving {
  return {
    async NotifyPredecessorLeaving({ newSuccessor }) {
      const next = nodeFromWire(newSuccessor, 'new_successor')
      const { successors } = await neighbours(deps)
      const leaver = successors[0]
      if (leaver !== undefined && leaver.id !== next.id) await left(deps, leaver)
      return { success: true }
    },
    async NotifySuccessorLeaving({ newPredecessor }) {
      const next = nodeFromWire(newPredecessor, 'new_predecessor')
      const { predecessor } = await neighbours(deps)
      if (predecessor.id !== next.id) {
        await inherit(deps, predecessor, next.id)
        await left(deps, predecessor)
      }
      return { success: true }
    },
    async NotifyNodeLeaving({ leavingNode }) {
      await left(deps, nodeFromWire(leavingNode, 'leaving_node'))
      return { success: true }
    }
  }
}

/** Takes over a leaving node's range. Its keys are already in the UnnamedValueStore, so the range is complete. */
async function inherit({ handler, detection }: FacadeDeps, leaver: NodeRef, start: Id): Promise<void> {
  if (!detection.isTorus(leaver.address)) return
  const from = { id: leaver.id, life: lifeOf(leaver.address) }
  const range = { start, end: leaver.id, whole: true }
  await Promise.resolve(handler.handle('bringHome', { from, records: [], range }, TORUS_TIMEOUT_MS)).catch(
    () => undefined
  )
}

async function left({ self, handler, detection }: FacadeDeps, leaver: NodeRef): Promise<void> {
  if (!detection.isTorus(leaver.address) || leaver.id === self.id) return
  detection.forget(leaver.address)
  await handler.handle('leaving', { node: leaver, predecessor: self, successors: [] }, TORUS_TIMEOUT_MS)
}

/** Accepts a notify only after the node at that address has confirmed its id. */
async function notify(
  { self, handler, detection, handedOut }: FacadeDeps,
  node: NodeRef
): Promise<{ success: boolean }> {
  if (node.id === self.id || node.address === self.address)
    throw new ChordError('invalid', `node is this one: ${node.address}`)
  const { kind, id } = await detection.meet(node.address)
  if (id !== node.id) throw new ChordError('invalid', `another node runs at ${node.address}: ${id}`)
  // A lab node would notify through our own service, with its incarnation id.
  if (kind === 'own') return { success: true }
  const request = { node, life: lifeOf(node.address), copies: 0 }
  await handler.handle('notify', request, TORUS_TIMEOUT_MS)
  handedOut.clear()
  return { success: true }
}

function neighbours({ handler }: FacadeDeps): Promise<Neighbours> {
  return Promise.resolve(handler.handle('neighbours', {}, TORUS_TIMEOUT_MS))
}

/** All nodes whose address is in this node's routing state. */
async function knownRefs(deps: FacadeDeps): Promise<Map<Id, NodeRef>> {
  const { nodes } = await deps.handler.handle('fingers', {}, TORUS_TIMEOUT_MS)
  const { predecessor, successors } = await neighbours(deps)
  const refs = [deps.self, ...nodes, predecessor, ...successors].filter(({ address }) => address !== '')
  return new Map(refs.map((ref) => [ref.id, ref]))
}
