import { expect, test } from 'vitest'
import { decodeSnapshot } from './text'

/** `text` with an invalid UTF-8 byte in place of `at`. */
function spoilt(text: string, at: string): Uint8Array {
  const bytes = new TextEncoder().encode(text)
  bytes[text.indexOf(at)] = 0xff
  return bytes
}

test('invalid UTF-8 corrupts only its line of the recording, and is refused in the document', () => {
  const text = '{"format":"x"}\n{"keys":{}}\n{"block":{"body":"_"}}\n'
  expect(decodeSnapshot(new TextEncoder().encode(`\ufeff${text}`))).toBe(text)
  expect(decodeSnapshot(spoilt(text, '_'))).toBe(text.replace('_', '\ufffd'))
  expect(() => decodeSnapshot(spoilt(text, 'x'))).toThrow(/^line 1: not UTF-8: /)
  expect(() => decodeSnapshot(spoilt('{\n"format":\n"x"}', 'x'))).toThrow(/^line 3: not UTF-8: /)
})

test('a recording in UTF-16 that is cut off within a character keeps its other lines', () => {
  const bytes = Buffer.from('\ufeff{"format":"x"}\n{"keys":{}}\n{"block"', 'utf16le')
  expect(decodeSnapshot(bytes.subarray(0, -1))).toBe('{"format":"x"}\n{"keys":{}}\n{"block\ufffd')
})
