/** The step in which a node serves a get, a put or a delete, together with the key's other holders. */
import { clockwiseFrom, type Id, nodeLabel } from '../ring/ids'
import type { LookupView } from '../model/types'
import { keyName } from '../narration/keys'
import { columnOf } from './close-ups'
import { code } from './pseudocode'
import { acknowledgement, confirmation, writeSummary } from './route-words'
import type { Draft, Script } from './script'
import { repliedAtMs, servedRequest } from './served-request'
import type { Call } from './types'
import type { Arrow, Chip, CloseUp } from '../narration/close-up-types'
import { nodesListed, unique } from '../wording/lists'

type Words = Pick<Draft, 'what' | 'why' | 'code'>

/** `server` is the owner or, for a request with a fixed number of copies, any holder. `traced` are the request's calls. */
export function replicaStep(script: Script, lookup: LookupView, server: Id, traced: readonly Call[]): void {
  const served = servedRequest(script, lookup, server, traced)
  if (served === null) return
  const { members, holders, calls, answered, fromMs } = served
  const { op } = lookup
  const isRead = op === 'get'
  script.apply(script.all('node-state', ({ atMs }) => atMs <= fromMs))
  const peers = unique(answered.map(({ to }) => to))
  const nodes = unique([server, ...peers, ...members])
  const closeUp = replicaCloseUp(script, { nodes, owner: members[0] ?? server, holders, calls: answered, op })
  script.add({
    id: 'replicas',
    title: nodes.length === 1 ? 'At the owner' : 'The owner and its replicas',
    ...(isRead ? readWords(server, answered, nodes.length > 1) : writeWords(lookup, server, peers)),
    atMs: repliedAtMs(script, lookup),
    scene: {
      marked: closeUp.columns.map(({ node }) => node),
      closeUp,
      flights: isRead ? [] : peers.map((to) => ({ from: server, to, keys: 1 }))
    },
    calls
  })
}

interface Replicas {
  /** The node that serves the request, and then the others in order of importance. */
  readonly nodes: readonly Id[]
  readonly owner: Id
  readonly holders: readonly Id[]
  readonly calls: readonly Call[]
  readonly op: LookupView['op']
}

const MAX_COLUMNS = 5

/** One column for each holder, with a chip for the key. A narrow close-up shows only the first three. */
function replicaCloseUp(script: Script, { nodes: ranked, owner, holders, calls, op }: Replicas): CloseUp {
  const [server = owner] = ranked
  const { start = server, keys = [] } = script.keys ?? {}
  const clockwise = clockwiseFrom(start)
  // The start of the range is the last node to hold its keys.
  const nodes = ranked.slice(0, MAX_COLUMNS).sort((a, b) => (a === start ? 1 : b === start ? -1 : clockwise(a, b)))
  const from = nodes.indexOf(server)
  const columns = nodes.map((node) => {
    const chips = keys.map((key): Chip => {
      const text = keyName(key)
      if (!holders.includes(node)) return { text, state: key.holders.includes(node) ? 'dropped' : 'absent' }
      const isArriving = op !== 'get' && calls.some(({ to }) => to === node)
      return isArriving ? { text, state: 'arriving', from } : { text, state: node === owner ? 'owned' : 'held' }
    })
    const role = node === owner ? 'owner' : 'replica'
    return { ...columnOf(script, node, server, role), chips, isOptional: ranked.indexOf(node) > 2 }
  })
  const arrows = nodes.flatMap((node, to): Arrow[] => {
    const call = calls.find((one) => one.to === node)
    return call === undefined ? [] : [{ from, to, label: call.method, side: 'above', state: 'message' }]
  })
  return { heading: op === 'delete' ? 'A tombstone replaces the value' : '', columns, arrows }
}

function readWords(server: Id, calls: readonly Call[], hasReplicas: boolean): Words {
  const [me, nodes] = [nodeLabel(server), calls.map(({ to }) => to)]
  if (calls.length === 0)
    return {
      what: `${me} reads the key from its own store.`,
      why: hasReplicas
        ? 'Without an answer from another holder, it could miss a newer write.'
        : 'Every write goes through the owner, so the owner has the newest value.',
      code: code(hasReplicas ? 'readReplica' : 'read', server, ['reply'])
    }
  if (calls.some(({ method }) => method === 'fetch'))
    return {
      what: `${me} fetches the key from ${nodesListed(nodes)}, and returns the newest version.`,
      why: 'The request names how many holders must answer, so any holder can serve it.',
      code: code('readReplica', server, ['fetch', 'reply'])
    }
  return {
    what: `${confirmation(server, nodes)}, and reads it.`,
    why: 'An owner that has been replaced could otherwise return an old value.',
    code: code('read', server, ['confirm', 'reply'])
  }
}

function writeWords(lookup: LookupView, server: Id, peers: readonly Id[]): Words {
  return {
    what: writeSummary(lookup, server, peers),
    why: acknowledgement(lookup),
    code: code('write', server, peers.length === 0 ? ['store'] : ['store', 'replicate'])
  }
}
