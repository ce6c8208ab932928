/** Wrong programs that only a level's situations expose, as edits of the tutorial's node. */
import type { Edit } from '../wrong/mistakes'
import { DEFERRALS } from './designs'
import { RELEASED } from './node'

const wrong = (level: number, name: string, text: RegExp, ...edits: Edit[]) => ({ level, name, text, edits })
const NO_REPLICAS: Edit = ['    replicate()\n', '']
const TO_OWNER = '    owner = await find_owner(body["id"])\n'
const PUT = 'await call(owner, "put", key=body["key"], id=body["id"], value=body["value"])'
const GET = 'return await call(owner, "get", key=body["key"])'
const REMOVE = 'await call(owner, "remove", key=body["key"])'
const GIVE = 'await call(node.successors[0], "predecessor_leaves", predecessor=node.predecessor, entries=node.store)'
const onError = (statement: string, instead: string): Edit => [
  statement,
  `try:\n        ${statement}\n    except RpcError:\n        ${instead}`
]
/** The request is kept in one variable for the whole node, and read back after an await. */
const shared = (statement: string, field = 'body['): Edit => [
  `${TO_OWNER}    ${statement}`,
  `    node.request = body\n${TO_OWNER}    ${statement.replaceAll(field, field.replace('body', 'node.request'))}`
]
const KEEPS_REPLICAS: Edit[] = [
  NO_REPLICAS,
  ['        node.predecessor = src\n    promote()\n    await', '        node.predecessor = src\n        await'],
  ['node.store.pop(key, None)\n', 'pass\n']
]
const MERGES_REPLICAS: Edit = [
  '    node.copies = {key: entry for key, entry in node.copies.items() if not up_to(entry["id"], after, src)}\n',
  ''
]

const UNDONE_OVERWRITE = /was written later\..* (\w+) sent it to \1 in `copy`.* sends to itself/

const FIND_OWNER = 'async def find_owner(id):\n'
const claims = (condition: string): Edit => [FIND_OWNER, `${FIND_OWNER}    if ${condition}:\n        return node.id\n`]
const TAKE = 'await call(node.predecessor, "take", entries=moving)'
const state = (assignment: string): Edit => ['node.next_finger = 0\n', `node.next_finger = 0\n${assignment}\n`]
/** The statement locks its key, and an error skips the unlock. */
const leaksLock = (statement: string): Edit[] => [
  state('node.locked = set()'),
  [
    `${TO_OWNER}    ${statement}`,
    `    lock = (body["key"], body.get("value"))
    if lock in node.locked:
        raise RpcError(UNAVAILABLE, "locked")
    node.locked.add(lock)
${TO_OWNER}    ${statement}
    node.locked.remove(lock)`
  ]
]

export const MISTAKES = [
  wrong(1, 'trims its values', /is "padded", although " padded " was written/, [
    '"value": body["value"]}',
    '"value": body["value"].strip()}'
  ]),
  wrong(
    1,
    'ignores the case of keys',
    /"blank" .* which is the value of "Blank"/,
    [PUT, PUT.replace('body["key"]', 'body["key"].lower()')],
    [GET, GET.replace('body["key"]', 'body["key"].lower()')]
  ),
  wrong(2, 'takes the id zero for no node', /0000/, ['if x is not None and', 'if x is not None and int(x, 16) and']),
  wrong(
    3,
    'keeps the key of a write in a shared variable',
    /For that write, .* with the key "load:\S+" instead/,
    shared(PUT)
  ),
  wrong(
    3,
    'keeps the value of a write in a shared variable',
    /For that write, .* the value .* instead/,
    shared(PUT, 'body["value"')
  ),
  wrong(3, 'caches the values that it reads', /was written later/, [
    GET,
    'node.cache = getattr(node, "cache", {})\n    if body["key"] not in node.cache or body["key"].startswith(("load", "key")):\n        node.cache[body["key"]] = await call(owner, "get", key=body["key"])\n    return node.cache[body["key"]]'
  ]),
  wrong(3, 'leaves out the last key of each full batch of a hand-over', /"row:\d+"/, NO_REPLICAS, [
    TAKE,
    `rows = list(moving.items())
        for i in range(0, len(rows), 20):
            await call(node.predecessor, "take", entries=dict(rows[i : i + 19]))`
  ]),
  wrong(
    3,
    'takes the writes of two senders for duplicates',
    /"shared" .* was written later/,
    state('node.sequence = 0\nnode.applied = set()'),
    [PUT, `node.sequence += 1\n    ${PUT.replace('"put",', '"put", sequence=node.sequence,')}`],
    [
      'async def put(src, body):\n',
      `async def put(src, body):
    if (body["key"], body["sequence"]) in node.applied:
        return
    node.applied.add((body["key"], body["sequence"]))
`
    ]
  ),
  wrong(
    3,
    'hands over keys as fields of the message',
    /sent `take`, but its `in_reply_to` is not an integer.* inside another field/,
    [TAKE, TAKE.replace('entries=moving', '**moving')],
    [
      'body["entries"].items():\n        if key not in node.store:',
      'body.items():\n        if key not in ("type", "msg_id", *node.store):'
    ]
  ),
  wrong(
    5,
    'reports a key as absent when its owner times out',
    /After that call failed, \w+ answered that .* is absent/,
    onError(GET, 'raise RpcError(KEY_ABSENT)')
  ),
  wrong(
    5,
    'queues its calls, and reports a key as absent when its owner times out',
    /After that call failed, \w+ answered that .* is absent/,
    onError(GET, 'raise RpcError(KEY_ABSENT)'),
    ...DEFERRALS.queue
  ),
  wrong(
    5,
    'reads its own store when the owner times out',
    /After that call failed, \w+ answered that .* is absent/,
    onError(GET, 'return await get(src, body)')
  ),
  wrong(5, 'names the next hop when that times out', /After that call failed, \w+ (named|acknowledged)/, [
    'node.fingers]\n        raise',
    'node.fingers]\n        return peer'
  ]),
  wrong(5, 'tries to join only once', /It never tried to join again/, ['return await join()', 'return']),
  wrong(
    5,
    'hands over only if it knew its previous predecessor',
    /belongs to 6000, .* it was not handed over/,
    NO_REPLICAS,
    ['async def notify(src, body):\n', 'async def notify(src, body):\n    old = node.predecessor\n'],
    ['    await hand_over()\n', '    if old is not None and old != node.predecessor:\n        await hand_over()\n']
  ),
  wrong(5, 'drops its keys with its predecessor', /is absent/, NO_REPLICAS, [
    '                node.predecessor = None\n',
    '                node.predecessor, node.store = None, {}\n'
  ]),
  wrong(
    5,
    'owns every id while it has no predecessor',
    /had no predecessor at that moment, and acted as the owner/,
    claims('node.predecessor is None')
  ),
  wrong(
    5,
    'owns every id after it has forgotten its predecessor',
    /a000 had no predecessor at that moment, and acted as the owner/,
    state('node.forgot = False'),
    ['                node.predecessor = None\n', '                node.predecessor, node.forgot = None, True\n'],
    claims('node.predecessor is None and node.forgot')
  ),
  wrong(5, 'takes its successor for the owner until its first tick', /no node on its route had a pointer that made/, [
    '    peer = closest_preceding(id)\n',
    '    if node.next_finger == 0 and not any(node.fingers):\n        return node.successors[0]\n    peer = closest_preceding(id)\n'
  ]),
  wrong(
    5,
    'stays busy after a hand-over that failed',
    /it was not handed over\. f000 has sent no keys since its `take` to 8000 failed/,
    NO_REPLICAS,
    state('node.busy = False'),
    ['    if moving:\n', '    if moving and not node.busy:\n        node.busy = True\n'],
    [TAKE, `${TAKE}\n        node.busy = False`]
  ),
  wrong(
    5,
    'assigns the keys that stay after a hand-over',
    /Its owner, \w+, deleted \d+ keys on the reply to its `take`.* The write came while that call was open/,
    NO_REPLICAS,
    ['    if moving:\n', '    staying = {k: e for k, e in node.store.items() if k not in moving}\n    if moving:\n'],
    ['        for key in moving:\n            node.store.pop(key, None)', '        node.store = staying']
  ),
  wrong(
    5,
    'restores its store after a hand-over that failed',
    /deleted \d+ keys? when its `take` to 8000 timed out/,
    NO_REPLICAS,
    [
      `        ${TAKE}\n`,
      `        before = dict(node.store)\n        try:\n            ${TAKE}\n        except RpcError:\n            node.store = before\n            return\n`
    ]
  ),
  wrong(
    5,
    'ignores a write while it has no predecessor',
    /acknowledged the write while it had no predecessor, and its count of keys did not change\. The handlers involved are `put` and `write`\./,
    ['def put(src, body):\n', 'def put(src, body):\n    if node.predecessor is None:\n        return\n']
  ),
  wrong(
    5,
    'acknowledges a write during a hand-over, and stores it later',
    /acknowledged the write while its `take` to \w+ was open.* Hint: Acknowledge a write only once a read would show it/,
    state('node.open, node.pending = 0, {}'),
    [
      `        ${TAKE}\n`,
      `        node.open += 1
        try:
            ${TAKE}
        finally:
            node.open -= 1
            node.store.update(node.pending)
            node.pending = {}
`
    ],
    ['    node.store[body["key"]] = {', '    (node.pending if node.open else node.store)[body["key"]] = {']
  ),
  wrong(
    5,
    'reports its keys as absent while it has no predecessor',
    /had stored it, but did not return it while it had no predecessor\..* Hint: A node that is unsure whether it owns/,
    ['    if body["key"] not in node.store:', '    if node.predecessor is None or body["key"] not in node.store:']
  ),
  wrong(
    5,
    'drops the last entry of its list when its successor fails',
    /removed \w+ from its successor list, although that node is alive\..* Hint: When a call fails, remove only/,
    ['[other for other in node.successors if other != successor]', 'node.successors[:-1]']
  ),
  wrong(
    3,
    'defers a write, and stores it at the node that the client asked',
    /is absent, although it was written\. The handlers involved are `write` and `read`\. Hint: $/,
    [PUT, PUT.replace('owner', 'node.id')],
    ...DEFERRALS.tick
  ),
  wrong(
    5,
    'empties its store when its whole successor list has crashed',
    /f000, deleted \d+ keys when its `neighbors` to \w+ timed out/,
    NO_REPLICAS,
    [' or [node.id]\n', '\n        if not node.successors:\n            node.successors, node.store = [node.id], {}\n']
  ),
  wrong(
    5,
    'empties its store when it is alone',
    /f000, deleted \d+ keys when its `neighbors` to \w+ timed out/,
    NO_REPLICAS,
    [
      ' or [node.id]\n',
      '\n        if node.successors in ([], [node.id]):\n            node.successors, node.store = [node.id], {}\n'
    ]
  ),
  wrong(
    5,
    'gives no keys to a joining node while its predecessor is unknown',
    /belongs to 6000, .* it was not handed over\. In its join, 6000 sent `give` to f000, .* The handlers involved are `give` and `start`\./,
    NO_REPLICAS,
    ['    await hand_over()\n', ''],
    [
      '    if not node.successors:\n        node.successors = (',
      '    node.store.update((await call(successor, "give"))["entries"])\n    if not node.successors:\n        node.successors = ('
    ],
    [
      'async def hand_over():',
      `@handler
async def give(src, body):
    p = node.predecessor
    return {"entries": {k: e for k, e in node.store.items() if p and between(src, p, node.id) and up_to(e["id"], p, src)}}


async def hand_over():`
    ]
  ),
  wrong(
    3,
    'forwards reads to its successor instead of taking its keys',
    /can be read, but was not handed over: its owner, \w+, still fetches the value from/,
    NO_REPLICAS,
    ['    await hand_over()\n', ''],
    [
      '    if body["key"] not in node.store:\n',
      `    first = body.get("first", node.id)
    if body["key"] not in node.store and node.successors[0] != first:
        return await call(node.successors[0], "get", key=body["key"], first=first)
    if body["key"] not in node.store:
`
    ]
  ),
  wrong(
    8,
    'merges the keys of a node that leaves before a call, and stores them after it',
    /The write came while that call was open/,
    [
      '    node.store.update(body["entries"])\n',
      '    merged = {**node.store, **body["entries"]}\n    await call(node.predecessor, "ping")\n    node.store = merged\n'
    ]
  ),
  wrong(
    8,
    'merges the keys of a node that leaves before a call, and adds them after it',
    /was written later.* The handlers involved are .*`get`, `leave`, `predecessor_leaves`/,
    [
      '    node.store.update(body["entries"])\n',
      '    merged = {**node.store, **body["entries"]}\n    await call(node.predecessor, "ping")\n    node.store.update(merged)\n'
    ]
  ),
  wrong(
    8,
    'keeps its old values when a node that leaves returns their keys',
    /was written later.* left .* The handlers involved are .*`leave`, `predecessor_leaves`/,
    ['node.store.update(body["entries"])', 'node.store = {**body["entries"], **node.store}'],
    ['node.store.pop(key, None)\n', 'pass\n']
  ),
  wrong(
    9,
    'ignores a delete while it has no predecessor',
    /although it was deleted\. .* acknowledged the delete while it had no predecessor/,
    ['def remove(src, body):\n', 'def remove(src, body):\n    if node.predecessor is None:\n        return\n']
  ),
  wrong(
    5,
    'keeps the lock of a write that failed',
    /\("locked"\)\. The same write had failed there/,
    ...leaksLock(PUT)
  ),
  wrong(
    9,
    'keeps the lock of a delete that failed',
    /\("locked"\)\. The same delete had failed there/,
    ...leaksLock(REMOVE)
  ),
  wrong(8, 'prefers its old copies to the keys of a node that leaves', /was written later/, ...KEEPS_REPLICAS, [
    'node.store.update(body["entries"])',
    'node.store = {**body["entries"], **node.store}'
  ]),
  wrong(
    8,
    'leaves although its keys were not received',
    /After that call failed, \w+ answered `leave_ok`/,
    onError(GIVE, 'pass')
  ),
  wrong(9, 'acknowledges a delete early', /acknowledged the delete of .* before its owner/, [
    REMOVE,
    REMOVE.replace('await call', 'send')
  ]),
  wrong(
    9,
    'acknowledges a delete that failed',
    /After that call failed, \w+ acknowledged the delete/,
    onError(REMOVE, 'pass')
  ),
  wrong(9, 'keeps the key of a delete in a shared variable', /For that delete, .* instead/, shared(REMOVE)),
  wrong(9, 'does not delete an empty value', /"blank" .* although it was deleted/, [
    '    node.store.pop(body["key"], None)',
    '    if node.store.get(body["key"], {}).get("value"):\n        del node.store[body["key"]]'
  ]),
  wrong(
    9,
    'hands over the record of a delete that a write has undone',
    /is absent, although it was deleted and then written again\./,
    state('node.deleted = set()'),
    [
      '    node.store.pop(body["key"], None)',
      '    node.store.pop(body["key"], None)\n    node.deleted.add(body["key"])'
    ],
    ['entries=moving)', 'entries=moving, deleted=sorted(node.deleted))'],
    ['        if key not in node.store:', '        if key not in node.store and key not in body["deleted"]:']
  ),
  wrong(
    10,
    'does not copy the keys of a node that has left',
    /last read correctly at d000\. Then d000 and 1000 crashed .* d000 had received the value from a000 in `predecessor_leaves`, and never copied it/,
    [
      'node.store.update(body["entries"])',
      'node.store.update({k: {**e, "left": 1} for k, e in body["entries"].items()})'
    ],
    [
      '"copy", predecessor=node.predecessor, entries=node.store',
      '"copy", predecessor=node.predecessor, entries={k: e for k, e in node.store.items() if "left" not in e}'
    ]
  ),
  wrong(5, 'follows the tutorial of 0.4.0, and undoes an overwrite in a join', UNDONE_OVERWRITE, ...RELEASED),
  wrong(8, 'follows the tutorial of 0.4.0, and undoes an overwrite in a leave', UNDONE_OVERWRITE, ...RELEASED),
  wrong(
    9,
    'follows the tutorial of 0.4.0, and undoes a delete',
    /although it was deleted\. After the delete, (\w+) sent it to \1 in `copy`.* sends to itself/,
    ...RELEASED
  ),
  wrong(10, 'keeps the copies of a deleted key', /although it was deleted\. .* still had a copy/, MERGES_REPLICAS)
]
