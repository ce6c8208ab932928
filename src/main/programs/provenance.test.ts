import { describe, expect, test } from 'vitest'
import { idSpace } from '../../shared/ring/ids'
import type { Evidence } from './judge/evidence'
import { unsuppliedIn } from './provenance'

const [A, B, C] = ['1a00', '7b00', 'c000']

/** B learns of C, sends A a message with these fields, and A then points to C. */
function unsupplied(fields: object): string[] {
  const step = (node: string, src: string, body: object, successor: string) => ({
    node,
    received: { src, dest: node, body: { type: 'hello', msg_id: 7, ...body } },
    sent: [],
    after: { predecessor: null, successors: [successor], fingers: [] }
  })
  const ring = { space: idSpace(16), nodes: new Map([A, B, C].map((id) => [id, {}])) }
  const steps = [step(B, C, {}, C), step(A, B, fields, C)]
  return unsuppliedIn({ ring, steps } as unknown as Evidence).map((one) => `${one.step.node} ${one.use} ${one.text}`)
}

describe('a pointer', () => {
  test.each([{}, { predecessor: null, successors: [A], ok: true }])('is not supplied by %j', (fields) => {
    expect(unsupplied(fields)).toEqual([`${A} pointer ${C}`])
  })

  test.each([
    { successors: [C] },
    { alive: { [C]: true } },
    { node: 0xc000 },
    { node: 'C000' },
    { nodes: `${A},${C}` },
    { bytes: [0xc0, 0] },
    { packed: 'wAA=' }
  ])('may be supplied by %j', (fields) => {
    expect(unsupplied(fields)).toEqual([])
  })
})
