/** The mutants of the tutorial's node that pass every level, by the reason why they may. */
export const HARMLESS: Record<string, string[]> = {
  'The test differs only for a node that is the successor or predecessor already, or for a node alone.': [
    'stabilize: between(x, node.id, successor) => (up_to(x, node.id, successor))',
    'notify: between(src, node.predecessor, node.id) => (up_to(src, node.predecessor, node.id))',
    'notify: between(src, node.predecessor, node.id) => (src == node.predecessor or between(src, node.predecessor, node.id))'
  ],
  'The protocol allows a node to join on a tick.': ['start: await join() => pass'],
  'Both joins find a live successor, and the first stabilization comes later.': [
    "join: if not node.successors: => node.successors = ([successor] + reply['successors'])[:node.list_length]"
  ],
  'Refreshing repairs the fingers within the 240 rounds that the levels allow.': [
    "find_owner: try: => return (await call(peer, 'lookup', id=id))['owner']",
    'find_owner: node.fingers = [None if finger == peer else finger for finger in node.fingers] => pass',
    'find_owner: finger == peer => (finger != peer)'
  ],
  'Chord as published does the same, and the next notify restores the predecessor.': [
    'check_predecessor: if node.predecessor == predecessor: => node.predecessor = None'
  ],
  'It only sends or keeps more than it must, within the limits.': [
    "hand_over: if moving: => await call(node.predecessor, 'take', entries=moving) for key in moving: node.store.pop(key, None)",
    'replicate: 2 in for successor in node.successors[:2]: => (3)'
  ],
  'Keys are lost only if their new owner crashes, and a crashed node loses its keys.': [
    'hand_over: await call(node.predecessor, "take", entries=moving) => try: await call(node.predecessor, \'take\', entries=moving) except RpcError: pass',
    'hand_over: await call(node.predecessor, "take", entries=moving) => send(node.predecessor, \'take\', entries=moving)'
  ],
  'It differs only for a write during a hand-over, which only the bonus level 7 requires.': [
    'take: if key not in node.store: => node.store[key] = entry'
  ],
  'The protocol allows one-way messages in a leave, and a crashed predecessor need not be told.': [
    'leave: await call(node.successors[0], "predecessor_leaves", predecessor=node.predecessor, entries=node.store) => send(node.successors[0], \'predecessor_leaves\', predecessor=node.predecessor, entries=node.store)',
    'leave: await call(node.predecessor, "successor_leaves", successors=node.successors) => send(node.predecessor, \'successor_leaves\', successors=node.successors)',
    'leave: await call(node.predecessor, "successor_leaves", successors=node.successors) => try: await call(node.predecessor, \'successor_leaves\', successors=node.successors) except RpcError: pass'
  ],
  'The levels ask a node to leave only when it knows its predecessor.': [
    "leave: if node.predecessor is not None: => await call(node.predecessor, 'successor_leaves', successors=node.successors)"
  ],
  'A node has no copy of a key with its own id.': [
    "promote: up_to(entry['id'], node.predecessor, node.id) => (between(entry['id'], node.predecessor, node.id))"
  ],
  'It can undo only a delete in the last round before a leave, which no level sends.': [
    'predecessor_leaves: node.copies = {} => pass'
  ]
}
