// A solution of the optional levels, and wrong ones, as edits of the Python references.
import type { Mistake } from '../wrong/mistakes'

type Edits = Mistake['edits']
const PLUMBING = '# Plumbing.'
const handlers = (source: string): Edits[number] => [PLUMBING, `${source}\n\n\n${PLUMBING}`]

export const LEAVE: Edits = [
  handlers(`@handler
async def leave(src, body):
    successor, predecessor = node.successors[0], node.predecessor
    await call(successor, "predecessor_leaves", predecessor=predecessor, entries=node.store)
    await call(predecessor, "successor_leaves", successors=node.successors)


@handler
async def predecessor_leaves(src, body):
    node.predecessor = body["predecessor"]
    node.store = {**node.store, **body["entries"]}
    node.copies = {}


@handler
async def successor_leaves(src, body):
    node.successors = [other for other in body["successors"] if other != src]`)
]

export const DELETE: Edits = [
  handlers(`@handler
async def delete(src, body):
    await call(await find_owner(body["id"]), "remove", key=body["key"], id=body["id"])


@handler
async def remove(src, body):
    node.store.pop(body["key"], None)`)
]

export const REPLICAS: Edits = [
  ['    next_finger = 0\n', '    next_finger = 0\n    copies = {}\n'],
  ['    await check_predecessor()\n', '    await check_predecessor()\n    replicate()\n'],
  ['    await hand_over()\n', '    promote()\n    await hand_over()\n'],
  handlers(`def within(entries, after, last):
    return {key: entry for key, entry in entries.items() if up_to(entry["id"], after, last)}


def replicate():
    for successor in node.successors[:2]:
        if node.predecessor and successor != node.id:
            send(successor, "copy", after=node.predecessor, entries=within(node.store, node.predecessor, node.id))


@handler
async def copy(src, body):
    for key in within(node.copies, body["after"], src):
        del node.copies[key]
    node.copies.update(body["entries"])


def promote():
    for key in within(node.copies, node.predecessor, node.id):
        node.store.setdefault(key, node.copies.pop(key))`)
]

const SOLUTIONS = { leave: LEAVE, delete: DELETE, replicas: REPLICAS }
export type OptionalName = keyof typeof SOLUTIONS

interface WrongSolution {
  level: OptionalName
  name: string
  edits: Edits
  /** What the lab must say. */
  text: RegExp
}

const wrong = (level: OptionalName, name: string, text: RegExp, ...edits: Edits): WrongSolution => {
  return { level, name, text, edits: [...SOLUTIONS[level], ...edits] }
}
const CALL_PREDECESSOR = 'await call(predecessor, "successor_leaves", successors=node.successors)'
const REMOVE = '    node.store.pop(body["key"], None)'

export const WRONG_SOLUTIONS: WrongSolution[] = [
  wrong('leave', 'keeps its keys', /is absent.* left .* No peer was seen to send the value/, [
    'entries=node.store)',
    'entries={})'
  ]),
  wrong(
    'leave',
    'keeps its keys, and reports no count',
    /is absent.* left /,
    ['entries=node.store)', 'entries={})'],
    [', keys=len(node.store)', '']
  ),
  wrong(
    'leave',
    'gives its keys to its predecessor',
    /No peer was seen to send the value to its new owner, f000, only to 9000/,
    ['entries=node.store)', 'entries={})'],
    [CALL_PREDECESSOR, `await call(predecessor, "take", entries=node.store)\n    ${CALL_PREDECESSOR}`]
  ),
  wrong('leave', 'does not tell its predecessor', /no message reached its predecessor/, [CALL_PREDECESSOR, 'pass']),
  wrong('leave', 'is still the predecessor of its successor', /got `predecessor_leaves`, but kept/, [
    '    node.predecessor = body["predecessor"]\n',
    ''
  ]),
  wrong('leave', 'answers with an error', /Asked to leave, node \w+ .*11/, [CALL_PREDECESSOR, 'raise RpcError(11)']),

  wrong('delete', 'deletes only at the node that was asked', /had not reached its owner/, [
    'await find_owner(body["id"]), "remove"',
    'node.id, "remove"'
  ]),
  wrong('delete', 'deletes every key with the id', /"user:11" was deleted, which has the same id/, [
    REMOVE,
    '    node.store = {key: entry for key, entry in node.store.items() if entry["id"] != body["id"]}'
  ]),
  wrong('delete', 'fails on an absent key', /KeyError/, [REMOVE, '    del node.store[body["key"]]']),
  wrong('delete', 'hands over a copy again', /After the delete, \w+ sent it to/, [
    '            node.store.pop(key, None)',
    '            pass'
  ]),

  wrong('replicas', 'makes one copy', /No peer was seen to send the value to its new owner/, [
    'node.successors[:2]',
    'node.successors[:1]'
  ]),
  wrong('replicas', 'never serves its copies', /received the value in `copy`/, ['    promote()\n', '']),
  wrong(
    'replicas',
    'stops copying after a crash',
    /No peer was seen to send the value/,
    [
      'def replicate():\n',
      'def replicate():\n    if any(entry.get("promoted") for entry in node.store.values()):\n        return\n'
    ],
    ['node.copies.pop(key))', '{**node.copies.pop(key), "promoted": True})']
  ),
  wrong('replicas', 'does not copy a second write', /was written later/, [
    '    for key in within(node.copies, body["after"], src):\n        del node.copies[key]\n    node.copies.update(body["entries"])',
    '    node.copies = {**body["entries"], **node.copies}'
  ]),
  wrong('replicas', 'copies its copies', /reached at least \d+ of 10 nodes/, [
    'entries=within(node.store, node.predecessor, node.id)',
    'entries={**node.copies, **node.store}'
  ])
]
