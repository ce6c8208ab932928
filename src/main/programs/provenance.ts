/** Follows node ids and written values through the messages of a run, to find those that a node had from elsewhere. */
import { type Id, isId, toId } from '../../shared/ring/ids'
import type { Evidence } from './judge/evidence'
import { CLIENT, LAB } from './protocol'
import type { Step } from './ring'

/** A node id or a value that a node used in a step, although no message could have supplied it. */
export interface Unsupplied {
  readonly step: Step
  readonly use: 'pointer' | 'lookup' | 'value'
  readonly text: string
}

const ENVELOPE = ['type', 'msg_id', 'in_reply_to']

/** The strings, numbers and field names in a value. */
export function leavesOf(value: unknown): unknown[] {
  const leaves: unknown[] = []
  // A program chooses the depth, so this does not recurse.
  for (const open = [value]; open.length > 0;) {
    const next = open.pop()
    if (typeof next !== 'object' || next === null) leaves.push(next)
    else
      for (const [field, inner] of Object.entries(next))
        if (!ENVELOPE.includes(field)) open.push(inner, ...(Array.isArray(next) ? [] : [field]))
  }
  return leaves
}

/**
 * A message of plain ids, keys and values supplies only those, and its sender's id. Any other message may be in an
 * encoding of its own, and is taken to supply all that its sender knows.
 */
export function unsuppliedIn(evidence: Evidence): Unsupplied[] {
  const { space, nodes } = evidence.ring
  const written = evidence.steps.flatMap(({ received: { src, body } }) =>
    src === CLIENT && body.type === 'write' ? [body] : []
  )
  // A program could also send a single word or number for reasons of its own.
  const values = new Set(written.map((body) => String(body['value'])).filter((value) => !/^[a-z\d_]*$/.test(value)))
  const keys = new Set(written.map((body) => String(body['key'])))
  const bits = new Map([...new Set([...nodes.keys(), ...values])].map((fact, i) => [fact, 1n << BigInt(i)]))
  const bitOf = (leaf: unknown): bigint =>
    bits.get(
      Number.isSafeInteger(leaf) && (leaf as number) >= 0 ? toId(space, BigInt(leaf as number)) : String(leaf)
    ) ?? 0n
  const isPlain = (leaf: unknown): boolean =>
    leaf === null ||
    typeof leaf === 'boolean' ||
    bitOf(leaf) !== 0n ||
    (typeof leaf === 'string' &&
      (keys.has(leaf) || isId(space, leaf) || (/^[a-z_]*$/.test(leaf) && !/^[a-f]+$/.test(leaf))))
  const known = new Map<Id, bigint>()
  const found: Unsupplied[] = []
  for (const step of evidence.steps) {
    const { node, received, sent, after } = step
    const { src, body } = received
    const leaves = src === LAB ? [] : leavesOf(body)
    const encoded = leaves.every(isPlain) ? 0n : (known.get(src) ?? 0n)
    let has = leaves.reduce<bigint>(
      (all, leaf) => all | bitOf(leaf),
      (known.get(node) ?? bitOf(node)) | bitOf(src) | encoded
    )
    const check = (use: Unsupplied['use'], text: unknown): void => {
      if (typeof text !== 'string' || (bitOf(text) & ~has) === 0n) return
      found.push({ step, use, text })
      has |= bitOf(text)
    }
    for (const message of sent) {
      if (message.dest === CLIENT) check('lookup', message.body['owner'])
      for (const leaf of leavesOf(message.body)) if (values.has(leaf as string)) check('value', leaf)
    }
    if (after !== null)
      for (const id of new Set([after.predecessor, ...after.successors, ...after.fingers])) check('pointer', id)
    known.set(node, has)
  }
  return found
}
