// A Chord node for Torus Lab. Fill in the handlers marked TODO.
//
//     torus-lab levels --program "node node.mjs"    check it (add --watch to check on every save)
//     torus-lab --program "node node.mjs"           see it on the ring
//
// Ids are hex strings of equal length, so < and === compare them as numbers. The owner of an id is the
// first node at or after it, clockwise.
//
// A method of `handlers` serves the messages of its name. Add your own, such as notify. It gets the
// sender and the body, and returns the fields of its reply as an object, if it has any.
//
//     const reply = await call(peer, 'lookup', { id })   a request; throws RpcError on an error or timeout
//     const owner = reply.owner                          the reply is what the peer's handler returned
//     send(peer, 'notify', { someField: 1 })             a one-way message
//     console.log('anything')                            goes to the node's log
//
// Other handlers can run during an await, and change the node's state. An RpcError that a handler
// does not catch becomes its reply. The protocol and the levels: docs/reference/program-protocol.md in Torus Lab.
import { AsyncLocalStorage } from 'node:async_hooks'
import { Console } from 'node:console'
import { createInterface } from 'node:readline'

globalThis.console = new Console(process.stderr) // stdout is only for messages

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

const PLUMBING = new Error()

class RpcError extends Error {
  constructor(code, text = '') {
    super(text)
    this.code = code
  }
}

const waiting = new Map()
let lastId = 0
/** The handler that is running: its name, and the calls that it has made. */
const running = new AsyncLocalStorage()

export function send(dest, type, fields = {}) {
  checkMessage(dest, type, fields, new Error())
  if ('msg_id' in fields)
    stop('`send` got the field msg_id, which only a request has', 'To wait for a reply, use `await call(...)`.')
  writeMessage(dest, type, fields)
}

export function call(dest, type, fields = {}) {
  const made = { type, place: new Error(), isAwaited: false, isOpen: true }
  checkMessage(dest, type, fields, made.place)
  running.getStore()?.calls.push(made)
  writeMessage(dest, type, { ...fields, msg_id: ++lastId }, made.place)
  const replied = new Promise((resolve) => waiting.set(lastId, resolve))
  const result = replied.then((body) => {
    const { type: replyType, in_reply_to: _, ...reply } = body
    made.isOpen = false
    if (replyType === 'error') throw Object.assign(new RpcError(reply.code, reply.text), { stack: made.place.stack })
    return reply
  })
  // The reply may arrive before the handler awaits it.
  result.catch(() => undefined)
  return new Proxy(result, {
    get(promise, name) {
      if (!['then', 'catch', 'finally'].includes(name)) stopForAwait(made)
      made.isAwaited = true
      return promise[name].bind(promise)
    }
  })
}

function writeMessage(dest, type, fields, place) {
  const check = (name, value) => {
    checkAwaited(value, `\`${type}\` holds`, place)
    if (value instanceof Map || value instanceof Set)
      stop(`\`${type}\` cannot carry a ${value.constructor.name}`, 'Send an array: `[...collection]`.', place)
    return value
  }
  process.stdout.write(`${JSON.stringify({ src: node.id, dest, body: { ...fields, type } }, check)}\n`)
}

function serve(src, body, work) {
  const reply = (type, fields) => 'msg_id' in body && writeMessage(src, type, { ...fields, in_reply_to: body.msg_id })
  const task = { name: body.type, calls: [] }
  return running.run(task, async () => {
    try {
      const fields = await work()
      checkResult(task, fields, 'msg_id' in body)
      reply(`${body.type}_ok`, fields)
    } catch (error) {
      if (!(error instanceof RpcError)) throw error
      reply('error', { code: error.code, text: error.message })
    }
  })
}

// The checks below stop the node with the line of a mistake, where JavaScript would go on with a wrong value.

/** The innermost frame of an error's stack that is above the plumbing. */
function ownFrame({ stack }) {
  const lineOf = (frame) => (frame.includes(import.meta.url) ? Number(/(\d+):\d+\)?$/.exec(frame)?.[1]) : NaN)
  return stack.split('\n').find((frame) => lineOf(frame) < lineOf(PLUMBING.stack.split('\n')[1]))
}

function stop(problem, advice, place = new Error()) {
  console.error([ownFrame(place), `UsageError: ${problem}`, `  ${advice}`].filter(Boolean).join('\n'))
  process.exit(1)
}

function stopForAwait({ type, place }) {
  const advice = 'Write `await call(...)`, or `(await call(...)).field`. If you need no reply, use `send`.'
  stop(`the call of \`${type}\` lacks \`await\``, advice, place)
}

function checkAwaited(value, what, place) {
  if (value instanceof Promise)
    stop(`${what} a promise, so an \`await\` is missing`, 'Write `await` before each call of an async function.', place)
}

const isFields = (value) => Object.prototype.toString.call(value) === '[object Object]'

function checkMessage(dest, type, fields, place) {
  checkAwaited(dest, `\`${type}\` is sent to`, place)
  checkAwaited(fields, `\`${type}\` holds`, place)
  const advice = 'Pass one id, such as `node.successors[0]` or `reply.owner`, and test for null first.'
  if (typeof dest !== 'string')
    stop(`\`${type}\` is sent to ${JSON.stringify(dest)}, which is not an id`, advice, place)
  if (!isFields(fields)) stop(`the fields of \`${type}\` are not an object`, 'Name each field: `{ id }`.', place)
  if (Object.hasOwn(handlers, type) || 'in_reply_to' in fields) return
  const names = Object.keys(handlers).join(', ')
  stop(
    `there is no handler for \`${type}\``,
    `Add it to \`handlers\`, which has ${names}. Reply with \`return\`.`,
    place
  )
}

function checkResult({ name, calls }, result, isRequest) {
  for (const made of calls) if (!made.isAwaited) stopForAwait(made)
  if (result instanceof RpcError) stop(`\`${name}\` returns an RpcError`, 'Write `throw` instead of `return`.')
  if (!isRequest) return
  const field = { lookup: 'owner', read: 'value' }[name] ?? 'name'
  const advice = name === 'write' ? 'Return nothing.' : `Name each field of the reply: \`return { ${field}: ... }\`.`
  if (result != null && !isFields(result))
    stop(`\`${name}\` returns ${JSON.stringify(result)?.slice(0, 60)}, but a reply is an object`, advice)
  // This may be deliberate, so the lab mentions it only if the request goes wrong.
  const open = calls.find(({ isOpen }) => isOpen)
  if (open) console.error(`UsageWarning: \`${name}\` replied before its call of \`${open.type}\` had ended`)
}

process.on('unhandledRejection', (error) => {
  if (!(error instanceof RpcError)) throw error
  const advice = 'Write `await` before the call of the function that it came from.'
  stop('an RpcError came from an async function that was called without `await`', advice, error)
})

for await (const line of createInterface({ input: process.stdin })) {
  const { src, body } = JSON.parse(line)
  if ('in_reply_to' in body) {
    waiting.get(body.in_reply_to)(body)
    waiting.delete(body.in_reply_to)
  } else if (body.type === 'state') {
    const { predecessor, successors, fingers, store } = node
    writeMessage(src, 'state_ok', { in_reply_to: body.msg_id, predecessor, successors, fingers, keys: store?.size })
  } else if (body.type === 'init') {
    Object.assign(node, { id: body.node_id, contact: body.contact, bits: body.bits, listLength: body.successors })
    node.fingers = Array(node.bits).fill(null)
    writeMessage(src, 'init_ok', { in_reply_to: body.msg_id })
    serve(src, { type: 'start' }, start)
  } else if (Object.hasOwn(handlers, body.type)) {
    serve(src, body, () => handlers[body.type](src, body))
  } else {
    throw new Error(`no handler for ${body.type}`)
  }
  // Let the handlers run as far as they can before `state` ends the step.
  await new Promise(setImmediate)
}
