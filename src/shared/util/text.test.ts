import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { decodeLeniently, decodeText, encodingOf, lineAt, quoted, TextError, wholeText } from './text'

describe('decoding', () => {
  test('gives back what was encoded, byte order mark or not', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'grapheme' }), (text) => {
        const bytes = new TextEncoder().encode(text)
        expect(decodeText(bytes)).toBe(text.replace(/^\ufeff/, ''))
        expect(decodeText(new Uint8Array([0xef, 0xbb, 0xbf, ...bytes]))).toBe(text)
      })
    )
  })

  test('rejects any invalid UTF-8, and names the line', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        const lenient = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes)
        const same = Buffer.from(lenient).equals(Buffer.from(bytes))
        if (encodingOf(bytes) !== 'utf-8') return
        if (same) expect(() => decodeText(bytes)).not.toThrow()
        else expect(() => decodeText(bytes)).toThrow(/^line \d+: not UTF-8: "/)
      })
    )
  })

  test('UTF-16 is read by its mark', () => {
    const little = Buffer.from('\ufeffkey;größe\r\n🙂', 'utf16le')
    expect(decodeText(little)).toBe('key;größe\r\n🙂')
    expect(decodeText(Buffer.from(little).swap16())).toBe('key;größe\r\n🙂')
  })

  test.each([
    ['Latin-1', Buffer.from('a\r\nM\xfcller\r\n', 'latin1'), 2],
    ['UTF-16 with a lone surrogate', Buffer.from('\ufeffa\r\nb\udc00', 'utf16le'), 2],
    ['UTF-16 that is cut off', Buffer.from('\ufeffa\r\nbc', 'utf16le').subarray(0, -1), 2],
    ['UTF-16 without its mark', Buffer.from('я,1', 'utf16le'), 1],
    ['big-endian UTF-16 without its mark', Buffer.from('{}', 'utf16le').swap16(), 1],
    ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 1]
  ])('%s gets the message that says how to save the file', (_, bytes, line) => {
    const message = new RegExp(`^line ${line}: not UTF-8: ".*" \\(save the file as UTF-8\\)$`)
    expect(() => wholeText(decodeText(bytes))).toThrow(message)
  })

  test('a value below the first line may hold a NUL', () => {
    expect(wholeText('key,value\na,\0')).toBe('key,value\na,\0')
  })

  test('damaged or partial text keeps all that is intact', () => {
    expect(decodeLeniently(Buffer.from('# caf\xe9\nx', 'latin1'))).toBe('# caf\ufffd\nx')
    expect(decodeLeniently(Buffer.from('\ufeff{"steps', 'utf16le').subarray(0, -1))).toBe('{"step\ufffd')
  })

  test('a lone surrogate is reported with its line', () => {
    expect(() => wholeText('a\r\nb\rc\n\udc00')).toThrow(new TextError('line 4: not valid Unicode: "\\udc00"'))
    expect(wholeText('\ufeff🙂')).toBe('🙂')
  })
})

test('a line ends with LF, CRLF or CR', () => {
  const text = 'a\nb\r\nc\rd'
  expect(['a', 'b', 'c', 'd'].map((sign) => lineAt(text, text.indexOf(sign)))).toEqual([1, 2, 3, 4])
})

describe('quoting', () => {
  test('is JSON where that is short, and never longer than allowed', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.integer({ min: 10, max: 100 }), (value, most) => {
        const json = JSON.stringify(value)
        const text = quoted(value, most)
        expect(text.length).toBeLessThanOrEqual(most)
        if (json.length <= most) expect(text).toBe(json)
      })
    )
  })

  test('looks at no more of a value than it shows', () => {
    let reads = 0
    const item = {
      get big(): string {
        reads++
        return 'x'.repeat(30)
      }
    }
    expect(quoted(Array(10_000).fill(item))).toBe(`[{"big":"${'x'.repeat(30)}"},{"big":"${'x'.repeat(29)}…`)
    expect(reads).toBeLessThan(5)
    expect(quoted(undefined)).toBe('undefined')
  })
})
