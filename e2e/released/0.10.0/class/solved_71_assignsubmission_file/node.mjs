// A reference solution for levels 1 to 5, with recursive lookups.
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
  nextFinger: 0,
  store: new Map()
}

/** The id 2^i after this node. */
export function fingerStart(i) {
  const start = BigInt.asUintN(node.bits, BigInt(`0x${node.id}`) + 2n ** BigInt(i))
  return start.toString(16).padStart(node.id.length, '0')
}

/** Whether x is in (a, b), clockwise. (a, a) is the whole ring except a. */
const between = (x, a, b) => (a < b ? a < x && x < b : x > a || x < b)

/** Whether x is in (a, b], clockwise. */
const upTo = (x, a, b) => x === b || between(x, a, b)

async function start() {
  if (node.contact === null) node.successors = [node.id]
  else await join()
}

async function join() {
  const { owner } = await call(node.contact, 'lookup', { id: node.id })
  // If the owner has crashed, this call fails, and the next tick joins again.
  const { successors } = await call(owner, 'neighbors')
  if (node.successors.length === 0) node.successors = [owner, ...successors].slice(0, node.listLength)
}

async function stabilize() {
  const [successor] = node.successors
  const reply = await call(successor, 'neighbors').catch(() => forget(successor))
  if (!reply) return
  const successors = [successor, ...reply.successors]
  if (reply.predecessor && between(reply.predecessor, node.id, successor)) successors.unshift(reply.predecessor)
  node.successors = successors.slice(0, node.listLength)
  send(node.successors[0], 'notify')
}

async function checkPredecessor() {
  const { predecessor } = node
  if (predecessor) await call(predecessor, 'ping').catch(() => forget(predecessor))
}

/** Drops every pointer to a peer that did not answer. */
function forget(peer) {
  const rest = node.successors.filter((other) => other !== peer)
  node.successors = rest.length > 0 ? rest : [node.id]
  node.fingers = node.fingers.map((finger) => (finger === peer ? null : finger))
  if (node.predecessor === peer) node.predecessor = null
}

async function fixFinger() {
  const i = node.nextFinger
  node.nextFinger = (i + 1) % node.bits
  const owner = await findOwner(fingerStart(i))
  node.fingers[i] = owner
}

function closestPreceding(id) {
  return node.fingers.findLast((finger) => finger && between(finger, node.id, id)) ?? node.successors[0]
}

async function findOwner(id) {
  if (upTo(id, node.id, node.successors[0])) return node.successors[0]
  const peer = closestPreceding(id)
  try {
    return (await call(peer, 'lookup', { id })).owner
  } catch (error) {
    // A later hop may be the one that crashed, so the peer stays a neighbor.
    node.fingers = node.fingers.map((finger) => (finger === peer ? null : finger))
    throw error
  }
}

/** Moves the keys that this node no longer owns to its predecessor. */
async function handOver() {
  const entries = [...node.store].filter(([, { id }]) => !upTo(id, node.predecessor, node.id))
  if (entries.length === 0) return
  await call(node.predecessor, 'take', { entries })
  for (const [key] of entries) node.store.delete(key)
}

const handlers = {
  async tick() {
    if (node.successors.length === 0) return join()
    await stabilize()
    await checkPredecessor()
    await fixFinger()
  },

  neighbors: () => ({ predecessor: node.predecessor, successors: node.successors }),
  ping: () => ({}),

  async notify(src) {
    if (node.predecessor === null || between(src, node.predecessor, node.id)) node.predecessor = src
    await handOver()
  },

  lookup: async (src, { id }) => ({ owner: await findOwner(id) }),
  write: async (src, { key, id, value }) => call(await findOwner(id), 'put', { key, id, value }),
  read: async (src, { key, id }) => call(await findOwner(id), 'get', { key }),

  put(src, { key, id, value }) {
    node.store.set(key, { id, value })
  },

  get(src, { key }) {
    if (!node.store.has(key)) throw new RpcError(KEY_ABSENT)
    return { value: node.store.get(key).value }
  },

  take(src, { entries }) {
    // A value that is already here was written after the one that arrives.
    node.store = new Map([...entries, ...node.store])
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
