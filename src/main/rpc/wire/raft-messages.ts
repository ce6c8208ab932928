/** Field tables for the Raft messages of proto/services.proto. */
import type { NodeRef } from '../../../shared/model/types'
import type { Base, Content, Entry, RaftMember } from '../../chord/services/raft/log'
import type { AppendAnswer, RaftMethods, ClientRequest } from '../../chord/services/raft/messages'
import type { Item } from '../../chord/services/raft/state-machine'
import { address, bool, id, many, message, one, oneOf, text, texts, uint } from './fields'
import type { Row } from './method-spec'

const member = message<RaftMember>({ id: id(1), address: address(2), cell: text(3), isLearner: bool(4) })
const item = message<Item>({ name: text(1), value: text(2), ttlMs: uint(3), setAt: uint(4) })

const content = oneOf<Content>({
  begin: [1, message({}, 'begin')],
  members: [2, message({ members: many(1, member) }, 'members')],
  set: [3, message({ name: text(1), value: text(2), ttlMs: uint(3) }, 'set')],
  delete: [4, message({ name: text(1), setAt: uint(2) }, 'delete')]
})
const entry = message<Entry>({ term: uint(1), content: one(2, content), operation: text(3) })
const base = message<Base>({
  index: uint(1),
  term: uint(2),
  members: many(3, member),
  registry: many(4, item),
  operations: texts(5)
})

const nodes = many(1, message<NodeRef>({ id: id(1), address: address(2) }))
const clientRequest = oneOf<ClientRequest>({
  get: [1, message({ name: text(1) }, 'get')],
  set: [2, message({ name: text(1), value: text(2), ttlMs: uint(3) }, 'set')],
  delete: [3, message({ name: text(1) }, 'delete')],
  add: [4, message({ nodes }, 'add')],
  remove: [5, message({ nodes }, 'remove')],
  expire: [6, message({ name: text(1), setAt: uint(2) }, 'expire')]
})

const envelope = { group: text(1), from: text(2), to: text(3), term: uint(4) }
const appended = message<AppendAnswer>({ term: uint(1), isTaken: bool(2), hintIndex: uint(3), hintTerm: uint(4) })

export const raft: { [M in keyof RaftMethods]: Row<M> } = {
  raftVote: [
    61,
    message({ ...envelope, isTrial: bool(5), isForced: bool(6), lastIndex: uint(7), lastTerm: uint(8) }),
    message({ term: uint(1), isGranted: bool(2), isOut: bool(3) })
  ],
  raftAppend: [
    62,
    message({
      ...envelope,
      previousIndex: uint(5),
      previousTerm: uint(6),
      entries: many(7, entry),
      commit: uint(8),
      round: uint(9)
    }),
    appended
  ],
  raftSnapshot: [63, message({ ...envelope, base: one(5, base), round: uint(6) }), appended],
  raftChunk: [
    66,
    message({ ...envelope, base: one(5, base), round: uint(6), offset: uint(7), isLast: bool(8) }),
    appended
  ],
  raftInvite: [64, message({ group: text(1), isTrial: bool(2) }), message({ cell: text(1) })],
  raftAsk: [
    65,
    message({ group: text(1), clientRequest: one(2, clientRequest), operation: text(3), since: uint(4) }),
    message({ index: uint(1), found: many(2, item) })
  ]
}
