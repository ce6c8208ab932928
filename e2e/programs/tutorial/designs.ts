/** Right programs of other designs, as edits of the tutorial's node. Each must pass the levels that cost points. */
import type { Edit } from '../wrong/mistakes'

const added = (source: string): Edit => ['# Plumbing.', `${source}\n\n\n# Plumbing.`]
const NO_REPLICAS: Edit = ['    replicate()\n', '']
const JOINED = '        node.successors = ([successor] + reply["successors"])[: node.list_length]\n'
const TO_OWNER = '    owner = await find_owner(body["id"])\n'
const PUT = 'await call(owner, "put", key=body["key"], id=body["id"], value=body["value"])'
const TAKE = 'await call(node.predecessor, "take", entries=moving)'
const GET = 'return await call(owner, "get", key=body["key"])'

/** Suspends handlers until another one releases them. */
const WAITERS = `class Waiters(list):
    def __await__(self):
        self.append(object())
        yield self[-1]

    def release(self):
        resume(Reply.waiting.pop(self.pop(0)))`
const waitsIn = (handlers: string[], statement: string): Edit[] =>
  handlers.map((name) => [`def ${name}(src, body):\n`, `def ${name}(src, body):\n    ${statement}\n`])

/** Ways to defer work, which then continues in the trace of whatever releases it. */
export const DEFERRALS = {
  lock: [
    added(`${WAITERS}\n\n\nnode.stabilizing, unlocked = 0, Waiters()`),
    [
      '    await stabilize()\n',
      `    node.stabilizing += 1
    await stabilize()
    node.stabilizing -= 1
    while unlocked and not node.stabilizing:
        unlocked.release()
`
    ],
    ...waitsIn(['lookup', 'write', 'read', 'put', 'get', 'delete'], 'if node.stabilizing:\n        await unlocked')
  ],
  // A recursive lookup must not wait in the queue, or two nodes could wait for each other.
  queue: [
    ['async def call(dest, type, /, **fields):', 'async def call_now(dest, type, /, **fields):'],
    added(`${WAITERS}


queues = {}


async def call(dest, type, /, **fields):
    if type == "lookup":
        return await call_now(dest, type, **fields)
    if dest in queues:
        await queues[dest]
    queue = queues.setdefault(dest, Waiters())
    try:
        return await call_now(dest, type, **fields)
    finally:
        if queue:
            queue.release()
        else:
            del queues[dest]`)
  ],
  tick: [
    added(`${WAITERS}\n\n\nnext_tick = Waiters()`),
    ...waitsIn(['tick'], 'while next_tick:\n        next_tick.release()'),
    ...waitsIn(['write', 'delete'], 'await next_tick')
  ]
} satisfies Record<string, Edit[]>

/** `lacks` lists the optional levels that a design does not implement. */
export const DESIGNS: { name: string; edits: Edit[]; lacks?: string[] }[] = [
  { name: 'the tutorial', edits: [] },
  { name: 'a node whose requests wait for a lock that stabilization holds', edits: DEFERRALS.lock },
  { name: 'a node that queues its calls, and sends one at a time to each peer', edits: DEFERRALS.queue },
  { name: 'a node whose writes and deletes wait for its next tick', edits: DEFERRALS.tick },
  {
    name: 'a node that joins on a tick, and pulls its keys once',
    lacks: ['replicas'],
    edits: [
      NO_REPLICAS,
      ['    else:\n        await join()\n', ''],
      ['    await hand_over()\n', ''],
      [JOINED, `${JOINED}        node.store.update((await call(successor, "pull"))["entries"])\n`],
      added(`@handler
async def pull(src, body):
    keys = [key for key, entry in node.store.items() if not up_to(entry["id"], src, node.id)]
    return {"entries": {key: node.store.pop(key) for key in keys}}`)
    ]
  },
  {
    name: 'a node that keeps copies after a hand-over',
    lacks: ['delete', 'replicas'],
    edits: [
      NO_REPLICAS,
      ['        node.predecessor = src\n    promote()\n    await', '        node.predecessor = src\n        await'],
      ['node.store.pop(key, None)\n', 'pass\n'],
      [
        'predecessor=node.predecessor, entries=node.store)\n    if',
        'predecessor=node.predecessor, entries={k: e for k, e in node.store.items() if up_to(e["id"], node.predecessor, node.id)})\n    if'
      ]
    ]
  },
  {
    name: 'a node that routes by its successor list, and tries other nodes',
    edits: [
      [
        `    peer = closest_preceding(id)
    try:
        return (await call(peer, "lookup", id=id))["owner"]
    except RpcError:
        node.fingers = [None if finger == peer else finger for finger in node.fingers]
        raise
`,
        `    peers = {peer for peer in node.fingers + node.successors if peer and between(peer, node.id, id)}
    for peer in sorted(peers, key=lambda peer: (int(id, 16) - int(peer, 16)) % 2**node.bits):
        try:
            return (await call(peer, "lookup", id=id))["owner"]
        except RpcError:
            node.fingers = [None if finger == peer else finger for finger in node.fingers]
    raise RpcError(UNAVAILABLE)
`
      ],
      [GET, 'return await at_owner(owner, "get", key=body["key"])'],
      [PUT, PUT.replace('call', 'at_owner')],
      added(`async def at_owner(owner, type, **fields):
    try:
        return await call(owner, type, **fields)
    except RpcError as error:
        if error.code == KEY_ABSENT or owner not in node.successors[:-1]:
            raise
        return await call(node.successors[node.successors.index(owner) + 1], type, **fields)`)
    ]
  },
  {
    name: 'a node that repeats a failed write on its next tick',
    edits: [
      [
        `${TO_OWNER}    ${PUT}`,
        `    try:\n    ${TO_OWNER}        ${PUT}\n    except RpcError:\n        await NextTick()\n    ${TO_OWNER}        ${PUT}`
      ],
      [
        '    await stabilize()\n',
        '    await stabilize()\n    while NextTick.waiting:\n        resume(Reply.waiting.pop(NextTick.waiting.pop()))\n'
      ],
      added(`class NextTick:
    waiting = []

    def __await__(self):
        NextTick.waiting.append(self)
        yield self`)
    ]
  },
  {
    name: 'a node that only refreshes its fingers, and forgets a silent predecessor',
    edits: [
      ['        node.fingers = [None if finger == peer else finger for finger in node.fingers]\n', ''],
      [
        '    await check_predecessor()\n',
        '    node.silence += 1\n    if node.silence > 4:\n        await check_predecessor()\n'
      ],
      ['    promote()\n', '    if src == node.predecessor:\n        node.silence = 0\n    promote()\n'],
      added('node.silence = 0')
    ]
  },
  {
    name: 'a node whose count of keys is not one',
    edits: [['keys=keys))', 'keys=[1000, 0, -1, "many"][len(node.store) % 4]))']]
  },
  {
    name: 'a node that keeps one bucket per id',
    lacks: ['replicas'],
    edits: [NO_REPLICAS, ['keys=keys))', 'keys=len({entry["id"] for entry in node.store.values()})))']]
  },
  {
    name: 'a node that encodes the keys that it hands over, and deletes them before that is confirmed',
    lacks: ['replicas'],
    edits: [
      NO_REPLICAS,
      [`        ${TAKE}\n`, '        send(node.predecessor, "take", entries=json.dumps(moving).encode().hex())\n'],
      ['in body["entries"].items():', 'in json.loads(bytes.fromhex(body["entries"])).items():'],
      [
        'node.predecessor, entries=node.store)\n    if',
        'node.predecessor, entries=json.dumps(node.store).encode().hex())\n    if'
      ],
      ['node.store.update(body["entries"])', 'node.store.update(json.loads(bytes.fromhex(body["entries"])))']
    ]
  },
  {
    name: 'a node that hands over one key per round',
    lacks: ['leave', 'delete', 'replicas'],
    edits: [NO_REPLICAS, ['    if moving:\n', '    moving = dict(list(moving.items())[:1])\n    if moving:\n']]
  },
  {
    name: 'a node that locks its store during a hand-over',
    lacks: ['replicas'],
    edits: [
      NO_REPLICAS,
      [
        `        ${TAKE}\n`,
        `        Unlocked.locks += 1
        try:
            ${TAKE}
        finally:
            Unlocked.locks -= 1
            while Unlocked.waiting and not Unlocked.locks:
                resume(Reply.waiting.pop(Unlocked.waiting.pop(0)))
`
      ],
      ['def put(src, body):\n', 'def put(src, body):\n    await Unlocked()\n'],
      added(`class Unlocked:
    locks, waiting = 0, []

    def __await__(self):
        if Unlocked.locks:
            Unlocked.waiting.append(self)
            yield self`)
    ]
  },
  {
    name: 'a node that forgets a predecessor by the clock, and refuses keys until it has one',
    edits: [
      [
        '    await check_predecessor()\n',
        '    node.now = body["now"]\n    if node.now - node.heard > 1600:\n        node.predecessor = None\n'
      ],
      ['    promote()\n', '    if src == node.predecessor:\n        node.heard = node.now\n    promote()\n'],
      [
        'def tick(src, body):\n',
        'def tick(src, body):\n    if not node.now:\n        node.now = node.heard = body["now"]\n'
      ],
      [
        'def put(src, body):\n',
        'def put(src, body):\n    if node.predecessor is None:\n        raise RpcError(UNAVAILABLE)\n'
      ],
      added('node.now = node.heard = 0')
    ]
  },
  {
    name: 'a node that drops any peer whose call times out, unless it is the last',
    edits: [
      [
        '    except RpcError:\n        node.fingers =',
        `    except RpcError as error:
        if error.code == TIMEOUT:
            node.successors = [other for other in node.successors if other != peer] or node.successors
        node.fingers =`
      ]
    ]
  }
]
