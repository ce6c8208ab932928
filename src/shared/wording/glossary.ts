/** The glossary: one sentence per term. The window's tooltips and docs/reference/glossary.md both come from it. */
import type { PredicateName } from '../model/types'

export interface GlossaryEntry {
  /** One sentence that needs no context. */
  meaning: string
  /** The source of a regular expression that finds the term in prose. Everyday and ambiguous words have none. */
  pattern?: string
  /** The page under docs/ with the details. */
  page?: string
}

const RING = {
  ring: { meaning: 'The circle of all ids, on which each node stores the keys between the previous node and itself.' },
  node: { meaning: 'A member of the ring: a server with an id and an address.' },
  id: { meaning: 'A number that places a node or a key on the ring, usually the hash of its address or name.' },
  position: { meaning: 'Where an id falls on the ring.' },
  hash: {
    meaning: 'A function (SHA-256 here) that turns a name into an id, so that names spread evenly over the ring.',
    pattern: 'hash(?:es|ed)?'
  },
  successor: { meaning: 'The next node clockwise.', pattern: 'successors?' },
  'successor list': {
    meaning: 'The next few nodes clockwise, which a node falls back on when its successor fails.',
    pattern: 'successor lists?'
  },
  predecessor: { meaning: 'The previous node, counterclockwise.', pattern: 'predecessors?' },
  finger: {
    meaning: 'A shortcut to the first node at least 1, 2, 4, 8, … ids ahead, which lets a lookup skip most nodes.',
    pattern: 'finger tables?|fingers?'
  },
  '2ⁱ': {
    meaning: 'A distance in ids: on a ring of 2¹⁶⁰ ids, 2¹⁵⁹ is half of the way round and 2¹⁵⁸ a quarter.',
    pattern: '2(?:[⁰¹²³⁴⁵⁶⁷⁸⁹ⁱ]+|\\^\\d+)'
  },
  '(a, b]': {
    meaning: 'The arc of ids clockwise from a to b, without a and with b.',
    pattern: '\\([0-9a-z…]+, [0-9a-z…]+\\]'
  },
  range: { meaning: 'The arcs of ids that a node serves.' },
  owner: {
    meaning:
      'The first node clockwise at or after a key’s id; during a hand-off, the old owner until the range’s view changes.',
    pattern: 'owners?'
  },
  lookup: { meaning: 'The search for the owner of an id, from node to node.', pattern: 'lookups?' },
  hop: {
    meaning: 'One step of a lookup: a call to a node that is closer to the key, not counting the call to the owner.',
    pattern: 'hops?'
  },
  stabilize: {
    meaning: 'The periodic step in which a node asks its successor for its neighbours and corrects its own pointers.',
    pattern: 'stabiliz(?:es?|ed|ing|ation)',
    page: '../internals/protocol.md'
  },
  notify: {
    meaning: 'The message with which a node tells its successor that it may be its predecessor.',
    pattern: 'notif(?:y|ies|ied)'
  },
  maintenance: {
    meaning: 'The calls that nodes make by themselves to keep their pointers and copies correct.',
    pattern: 'maintenance'
  },
  ideal: {
    meaning: 'The state of a ring in which every successor list and predecessor is correct.',
    pattern: 'ideal',
    page: '../internals/protocol.md#predicates'
  },
  invariant: { meaning: 'A condition that must hold at every moment, even during repair.', pattern: 'invariants?' }
} as const

const DATA = {
  record: { meaning: 'A key’s stored value and version.' },
  copy: { meaning: 'One of the records of a key that different nodes store.' },
  replica: { meaning: 'A node other than the owner that stores a copy of a key.', pattern: 'replicas?' },
  holder: { meaning: 'A node that stores a copy of a key: its owner, or one of its replicas.', pattern: 'holders?' },
  tombstone: { meaning: 'A record that marks its key as deleted.', pattern: 'tombstones?' },
  view: {
    meaning: 'The list of an arc’s holders, which a majority of them must agree to change, unless too many have died.',
    pattern: 'view changes?',
    page: '../internals/replication.md#terms'
  },
  member: { meaning: 'An incarnation of a node in a view.' },
  coordinator: {
    meaning: 'The holder of a copy that orders the requests for an arc; in a stable ring it is the owner.',
    pattern: 'coordinators?'
  },
  quorum: {
    meaning: 'A majority of the copies or voters, so that any two quorums have a node in common.',
    pattern: 'quorums?'
  },
  linearizable: {
    meaning: 'Behaves like a single copy: a read sees every write that was acknowledged before the read began.',
    pattern: 'linearizab(?:le|ility)'
  },
  'stale read': { meaning: 'A read that returns a value that was already overwritten.', pattern: 'stale reads?' },
  migration: {
    meaning: 'The move of keys to a new owner when a node joins or leaves.',
    pattern: 'migrat(?:es?|ed|ion)'
  },
  'hand-off': { meaning: 'The transfer of records to the node that will serve them.', pattern: 'hand-offs?' },
  orphan: { meaning: 'A record on a node whose views do not cover it.', pattern: 'orphans?' },
  'Merkle tree': {
    meaning: 'A tree of hashes with which two nodes find the records that differ without sending them all.',
    pattern: 'Merkle trees?'
  }
} as const

const FAILURES = {
  incarnation: {
    meaning: 'One run of a node’s process; a restarted node is a new incarnation.',
    pattern: 'incarnations?'
  },
  life: { meaning: 'The random id of an incarnation, by which other nodes notice a restart.' },
  silent: { meaning: 'Does not answer, but may be alive.' },
  hung: { meaning: 'Accepts calls but never answers; Hang causes this and Resume ends it.', pattern: 'hung' },
  'paused process': { meaning: 'Stops running for a while, then handles the messages that arrived meanwhile.' },
  dead: { meaning: 'Its process is known to have exited.' },
  down: { meaning: 'Dead or silent.' },
  gone: { meaning: 'Permanently off the ring: it left, is dead, or a user declared it gone.' },
  partition: {
    meaning: 'A network fault that divides the nodes into sides that cannot reach each other.',
    pattern: 'partitions?'
  },
  'held message': {
    meaning: 'A message that is stopped on its way until the user delivers or drops it.',
    pattern: 'held messages?'
  }
} as const

const SERVICES = {
  service: { meaning: 'A protocol that nodes run alongside the ring: clock sync, Raft or Kademlia.' },
  'Raft group': {
    meaning: 'Nodes that elect a leader and replicate one log with Raft.',
    pattern: 'Raft groups?',
    page: '../learn/raft.md'
  },
  leader: { meaning: 'The one member of a Raft group that may add log entries in its term.', pattern: 'leaders?' },
  follower: { meaning: 'A member of a Raft group that copies the leader’s log.', pattern: 'followers?' },
  candidate: { meaning: 'A member of a Raft group that asks the others to elect it.', pattern: 'candidates?' },
  term: {
    meaning: 'Raft’s numbered period with at most one leader; every election starts a higher one.',
    pattern: 'terms?'
  },
  'pre-vote': {
    meaning: 'A trial election, which keeps a member that cannot win from raising the term.',
    pattern: 'pre-votes?'
  },
  committed: {
    meaning: 'Of a Raft log entry: the leader knows that it is safe on a majority, so no later leader can replace it.',
    pattern: 'commit index'
  },
  'XOR distance': {
    meaning: 'Kademlia’s distance between two ids: the more leading bits they share, the closer they are.',
    pattern: 'XOR distances?|XOR',
    page: '../learn/kademlia.md'
  },
  bucket: {
    meaning: 'A Kademlia node’s list of contacts whose ids first differ from its own at the same bit.',
    pattern: '(?:k-)?buckets?'
  },
  drift: {
    meaning: 'The rate at which a clock runs too fast or too slow.',
    pattern: 'drifts?',
    page: '../learn/clocks.md'
  }
} as const

const LAB = {
  'lab node': { meaning: 'A node that runs Torus Lab’s code.' },
  'foreign node': {
    meaning: 'A node of another program, which stores one copy of each record: a Torus node or a custom node.',
    pattern: 'foreign nodes?',
    page: '../run/torus.md'
  },
  'custom node': {
    meaning: 'A foreign node that you write.',
    pattern: 'custom nodes?',
    page: '../run/custom-nodes.md'
  },
  'virtual node': {
    meaning: 'One of several positions that a single machine takes on the ring, which evens out its share of keys.',
    pattern: 'virtual nodes?',
    page: '../run/machines.md'
  },
  machine: { meaning: 'A set of virtual nodes that start, crash and leave together.' },
  host: { meaning: 'A thread or a process that runs nodes, on this computer or another.' },
  recording: { meaning: 'The history of a run.', page: '../learn/time-travel.md' },
  trace: { meaning: 'All calls caused by one request or one maintenance round.' },
  'temporary ring': {
    meaning: 'The in-memory ring of a lesson or scenario; your ring returns afterwards.',
    pattern: 'temporary ring'
  }
} as const

const INVARIANTS = {
  I1: { meaning: 'Every node has a live successor in its list.', pattern: 'I1' },
  I2: { meaning: 'The nodes that no successor list skips outnumber the entries of one list.', pattern: 'I2' },
  D1: { meaning: 'No successor list repeats a node or is too short.', pattern: 'D1' },
  D2: { meaning: 'Every successor list runs clockwise.', pattern: 'D2' },
  D3: { meaning: 'The first live successors form a ring.', pattern: 'D3' },
  D4: { meaning: 'The first live successors form only one ring.', pattern: 'D4' },
  D5: { meaning: 'The ring is ordered by id.', pattern: 'D5' },
  D6: { meaning: 'Every node’s successors lead to the ring.', pattern: 'D6' },
  D7: { meaning: 'Every node that no successor list skips is in the ring.', pattern: 'D7' },
  L0: { meaning: 'Every successor list and predecessor is correct.', pattern: 'L0' },
  M1: { meaning: 'The copies of a key are on different machines.', pattern: 'M1' }
} as const satisfies Record<PredicateName, GlossaryEntry>

/**
 * The terms by topic, in the order of docs/reference/glossary.md, which its test generates.
 * @internal
 */
export const GLOSSARY_SECTIONS: Readonly<Record<string, Readonly<Record<string, GlossaryEntry>>>> = {
  'The ring': RING,
  'Keys and copies': DATA,
  Failures: FAILURES,
  'Raft, Kademlia and clocks': SERVICES,
  'The lab': LAB,
  Invariants: INVARIANTS
}

const ENTRIES = { ...RING, ...DATA, ...FAILURES, ...SERVICES, ...LAB, ...INVARIANTS }

export type TermName = keyof typeof ENTRIES

/** Every term, by name. */
export const GLOSSARY: Readonly<Record<TermName, GlossaryEntry>> = ENTRIES

/** A part of a text; `term` is set if the part is a term of the glossary. */
export interface TextPart {
  text: string
  term?: TermName
}

/** Longer names come first, so that "successor list" wins over "successor". */
const FINDABLE = (Object.keys(GLOSSARY) as TermName[])
  .filter((name) => GLOSSARY[name].pattern !== undefined)
  .sort((a, b) => b.length - a.length)

/** A word inside a longer name or right after a quotation mark, such as the key "user:hash", is the user's text. */
const FINDER = new RegExp(
  `(?<![\\w:/"“-])(?:${FINDABLE.map((name) => `(${GLOSSARY[name].pattern})`).join('|')})(?![\\w/-]|[:.]\\w)`,
  'gi'
)

/** Splits a text at the first mention of each term. The parts add up to the text. */
export function splitAtTerms(text: string, except: readonly TermName[] = []): TextPart[] {
  const seen = new Set(except)
  const parts: TextPart[] = []
  let end = 0
  for (const match of text.matchAll(FINDER)) {
    const term = FINDABLE[match.slice(1).findIndex((group) => group !== undefined)] as TermName
    // "d1" is an id, not the invariant D1.
    if (seen.has(term) || (term in INVARIANTS && match[0] !== term)) continue
    seen.add(term)
    const start = match.index ?? 0
    if (start > end) parts.push({ text: text.slice(end, start) })
    parts.push({ text: match[0], term })
    end = start + match[0].length
  }
  return end < text.length ? [...parts, { text: text.slice(end) }] : parts
}

/** The terms that a text mentions, in order. */
export const termsIn = (text: string): TermName[] => splitAtTerms(text).flatMap(({ term }) => term ?? [])
