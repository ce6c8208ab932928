import { expect, test } from 'vitest'
import { decodeSnapshot } from './text'

/** `text` with one byte that is no UTF-8 in the place of `at`. */
function spoilt(text: string, at: string): Uint8Array {
  const bytes = new TextEncoder().encode(text)
  bytes[text.indexOf(at)] = 0xff
  return bytes
}

test('a byte that is no UTF-8 spoils its line of the record, and is refused in the document', () => {
  const text = '{"format":"x"}\n{"keys":{}}\n{"block":{"body":"_"}}\n'
  expect(decodeSnapshot(new TextEncoder().encode(`\ufeff${text}`))).toBe(text)
  expect(decodeSnapshot(spoilt(text, '_'))).toBe(text.replace('_', '\ufffd'))
  expect(() => decodeSnapshot(spoilt(text, 'x'))).toThrow(/^line 1: not UTF-8: /)
  expect(() => decodeSnapshot(spoilt('{\n"format":\n"x"}', 'x'))).toThrow(/^line 3: not UTF-8: /)
})
