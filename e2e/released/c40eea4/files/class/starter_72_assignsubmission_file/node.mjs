// A Chord node for Torus Lab. Fill in the handlers marked TODO.
//
//     torus-lab levels --program "node node.mjs"    check it (add --watch to check on every save)
//     torus-lab --program "node node.mjs"           see it on the ring
//
// Ids are hex strings of equal length, so < and === compare them as numbers. The owner of an id is the
// first node at or after it, clockwise.
//
// A method of `handlers` serves the messages of its name. Add your own, such as notify. It gets the
// sender and the body, and returns the fields of its reply, if any.
//
//     const reply = await call(peer, 'get_predecessor')   a request; throws RpcError on an error or timeout
//     send(peer, 'notify', { someField: 1 })              a one-way message
//     console.error('anything')                           console.log is reserved for messages
//
// Other handlers can run during an await, and change the node's state. An RpcError that a handler
// does not catch becomes its reply. The protocol and the levels: docs/reference/program-protocol.md in Torus Lab.
import { createInterface } from 'node:readline'

export const [TIMEOUT, UNAVAILABLE, KEY_ABSENT] = [0, 11, 20]

/** This node's state. The lab reads it after every message. */
const node = {
  id: null,
  contact: null, // the node to join through; null for the first node
  bits: 16,
  listLength: 1, // how many successors to keep
  predecessor: null,
  successors: [], // empty until the node has joined; a node alone lists itself
  fingers: [], // fingers[i] is the owner of fingerStart(i), or null
  store: new Map()
}

/** The id 2^i after this node. */
export function fingerStart(i) {
  const start = BigInt.asUintN(node.bits, BigInt(`0x${node.id}`) + 2n ** BigInt(i))
  return start.toString(16).padStart(node.id.length, '0')
}

/** Runs once, after init. */
async function start() {
  // TODO level 1: without a contact, create a ring of one node.
  // TODO level 2: otherwise, ask the contact for your successor.
}

const handlers = {
  /** Runs once per round. */
  async tick() {
    // TODO level 2: stabilize. Level 3: move keys. Level 4: fix a finger. Level 5: survive crashes.
  },

  async lookup(src, body) {
    // TODO level 1: return { owner: the owner of body.id }.
    throw new RpcError(UNAVAILABLE, `${body.type} is not written yet`)
  },

  async write(src, body) {
    // TODO level 1: store body.value under body.key at the owner of body.id.
    throw new RpcError(UNAVAILABLE, `${body.type} is not written yet`)
  },

  async read(src, body) {
    // TODO level 1: return { value: the value of body.key }, or throw new RpcError(KEY_ABSENT).
    throw new RpcError(UNAVAILABLE, `${body.type} is not written yet`)
  }
}

// Plumbing. You do not need to change anything below.

class RpcError extends Error {
  constructor(code, text = '') {
    super(text)
    this.code = code
  }
}

const waiting = new Map()
let lastId = 0

function send(dest, type, fields = {}) {
  console.log(JSON.stringify({ src: node.id, dest, body: { ...fields, type } }))
}

export async function call(dest, type, fields = {}) {
  send(dest, type, { ...fields, msg_id: ++lastId })
  const { type: replyType, in_reply_to: _, ...reply } = await new Promise((resolve) => waiting.set(lastId, resolve))
  if (replyType === 'error') throw new RpcError(reply.code, reply.text)
  return reply
}

async function serve(src, body, work) {
  const reply = (type, fields) => 'msg_id' in body && send(src, type, { ...fields, in_reply_to: body.msg_id })
  try {
    reply(`${body.type}_ok`, await work())
  } catch (error) {
    if (!(error instanceof RpcError)) throw error
    reply('error', { code: error.code, text: error.message })
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const { src, body } = JSON.parse(line)
  if ('in_reply_to' in body) {
    waiting.get(body.in_reply_to)(body)
    waiting.delete(body.in_reply_to)
  } else if (body.type === 'state') {
    const { predecessor, successors, fingers, store } = node
    send(src, 'state_ok', { in_reply_to: body.msg_id, predecessor, successors, fingers, keys: store.size })
  } else if (body.type === 'init') {
    Object.assign(node, { id: body.node_id, contact: body.contact, bits: body.bits, listLength: body.successors })
    node.fingers = Array(node.bits).fill(null)
    send(src, 'init_ok', { in_reply_to: body.msg_id })
    serve(src, { type: 'start' }, start)
  } else if (Object.hasOwn(handlers, body.type)) {
    serve(src, body, () => handlers[body.type](src, body))
  } else {
    throw new Error(`no handler for ${body.type}`)
  }
  // Let the handlers run as far as they can before `state` ends the step.
  await new Promise(setImmediate)
}
