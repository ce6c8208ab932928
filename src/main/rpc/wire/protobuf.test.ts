import { expect, test } from 'vitest'
import { type Id, idSpace } from '../../../shared/ring/ids'
import { idWidth, WireReader, WireWriter } from './protobuf'

/** Writes an id in one id space and reads it in another, without its last `cut` bytes. */
function readAsNode(id: Id, bits: number, readBits = bits, cut = 0): Id {
  const writer = new WireWriter(idWidth(idSpace(bits)))
  writer.id(id)
  const reader = new WireReader(idWidth(idSpace(readBits)))
  reader.open(writer.take())
  reader.end -= cut
  return reader.nodeId()
}

test('ids of nodes that end alike are told apart', () => {
  const ids = ['12ab', '12ab', '34ab', '12ab']
  expect(ids.map((id) => readAsNode(id, 16))).toEqual(ids)
  expect(readAsNode('0012ab', 24)).toBe('0012ab')
})

test('a cached id is still validated', () => {
  expect(readAsNode('f2ab', 16)).toBe('f2ab')
  expect(() => readAsNode('f2ab', 16, 15)).toThrow('id does not fit: f2ab')
  expect(() => readAsNode('f2ab', 16, 16, 1)).toThrow('it ends too early')
})
