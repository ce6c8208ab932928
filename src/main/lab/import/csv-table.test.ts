import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { csvLine } from '../../../shared/formats/csv'
import { decodeText } from '../../../shared/util/text'
import { parseEntries } from './entries'

const CLEAN = 'key,value,ttl_seconds\nuser:1,"a, b",60\n0012,x;y,\n'
const KEYS = parseEntries('csv', CLEAN).entries
const PADDED = 'spaces around cells ignored'

/** The clean file as people and spreadsheets save it. */
const VARIANTS: [what: string, file: string | Uint8Array, notes?: string[]][] = [
  ['semicolons', 'key;value;ttl_seconds\r\nuser:1;a, b;60\r\n0012;"x;y";\r\n'],
  ['tabs', 'key\tvalue\tttl_seconds\nuser:1\ta, b\t60\n0012\tx;y\t\n'],
  ['UTF-16', Buffer.from('\ufeffkey\tvalue\tttl_seconds\r\nuser:1\ta, b\t60\r\n0012\tx;y\t\r\n', 'utf16le')],
  ['big-endian UTF-16', Buffer.from(`\ufeff${CLEAN}`, 'utf16le').swap16()],
  ['a byte order mark', `\ufeff${CLEAN}`],
  ['names in any case', CLEAN.replace('key,value,ttl_seconds', 'Key,VALUE,TTL Seconds')],
  ['empty rows', CLEAN.replaceAll('\n', '\n,,\n\n')],
  ['trailing separators', CLEAN.replaceAll('\n', ',,\n')],
  ['no trailing separators', CLEAN.replace('y,\n', 'y')],
  ['a title', `"Keys, March",,\n,,\n${CLEAN}`, ['ignored above the header: line 1']],
  ['a sep= line', 'sep=;\nkey;value;ttl_seconds\nuser:1;a, b;60\n0012;"x;y";\n'],
  ['spaces behind separators', 'key, value, ttl_seconds\nuser:1, "a, b", 60\n0012, x;y, \n', [PADDED]],
  ['aligned columns', 'key    , value , ttl_seconds\nuser:1 , "a, b", 60\n0012   , x;y   ,   \n', [PADDED]],
  ['spaces before separators', '"key"  ;value ;ttl_seconds\n"user:1"  ;a, b  ;60\n0012   ;"x;y" ;\n', [PADDED]],
  ['right-aligned columns', '   key,value,ttl_seconds\nuser:1,"a, b",60\n  0012,  x;y,\n', [PADDED]],
  ['padding between tabs', 'key   \tvalue\tttl_seconds\nuser:1\t"a, b" \t60\n0012  \tx;y  \t\n', [PADDED]],
  ['a repeated header', CLEAN.replace('0012', 'Key,Value,TTL Seconds\n0012'), ['repeated header ignored: line 3']],
  ['a byte order mark on a later line', CLEAN.replace('0012', '\ufeff\n\ufeff0012')],
  ['a byte order mark in a quoted key', CLEAN.replace('0012', '"\ufeff0012"')],
  [
    'two files joined',
    '\ufeff"key","value","ttl_seconds"\r\n"user:1","a, b","60"\r\n\ufeff"key","value","ttl_seconds"\r\n"0012","x;y",""\r\n',
    ['repeated header ignored: line 3']
  ],
  ['a TTL in scientific notation', CLEAN.replace('60', '6.0E+01')],
  [
    'further columns',
    'Owner,key,value,ttl_seconds,Note\nAda,user:1,"a, b",60,\n,0012,x;y,,old\n',
    ['columns ignored: "Owner, Note"']
  ]
]

test.each(VARIANTS)('%s: the same keys as in the clean file', (_, file, notes = []) => {
  const text = typeof file === 'string' ? file : decodeText(file)
  expect(parseEntries('csv', text)).toEqual({ entries: KEYS, notes })
})

test.each([
  ['a,1\nb,2\n', 'commas', 1],
  ['a;1\nb;2\n', 'semicolons', 1],
  ['a\t1\n\nb\t2', 'tabs', 1],
  ['sep=;\na;1\nb;2\n', 'a separator that is said', 2]
])('%j needs no header', (text, _, line) => {
  const { entries, notes } = parseEntries('csv', text)
  expect(entries.map(({ key, data }) => [key, data])).toEqual([
    ['a', '1'],
    ['b', '2']
  ])
  expect(notes).toEqual([`no header: line ${line} is the first key`])
})

test.each([
  ['a;1,5\n', 'line 1: separator is ambiguous; add a key,value header: "a;1,5"'],
  [Buffer.from('key,value\na,1\n', 'utf16le').toString(), /^line 1: not UTF-8: .* \(save the file as UTF-8\)$/],
  ['a,1,2\n', 'line 1: header is not key,value[,encoding][,ttl_seconds]: "a,1,2"'],
  ['Keys\n\na,1\n', 'line 1: header is not key,value[,encoding][,ttl_seconds]: "keys"'],
  ['Keys,\na,1\n', 'line 1: a title, or a key without a value; add a key,value header: "Keys,"'],
  ['Day;1 May\nkey;value\na;1\n', 'line 2: header below a row that is not a title: "Day;1 May"'],
  ['key;value;ttl_seconds\na;1;3.600\n', 'line 2: ttl may be 3.6 or 3600 seconds: "3.600"'],
  [
    'key,value\na,1\nvalue,key\n2,b\n',
    'line 3: a second header with other columns; import each table by itself: "value,key"'
  ],
  ['key,value,ttl_seconds\na,1,\nkey,value\nb,2\n', 'line 3: a second header with other columns'],
  [
    'key,value\na,1\nMore keys,\nkey,value\nb,2\n',
    'line 3: a title, or a key without a value, above a second header: "More keys,"'
  ],
  ['Keys\n\nkey;value\na;1\n\nb;2;3\n', 'line 6: 3 cells instead of 2']
])('%j is refused', (text, message) => {
  expect(() => parseEntries('csv', text)).toThrow(message)
})

test.each(['u1\tHe said, hi\n', 'u1\tHe said, "hi"\n', 'u1\tHe said; "hi"\r\n', 'u1\t1,"2"\nu2\t3,"4"\n'])(
  '%j is ambiguous without a header, and is split at the tab with one',
  (text) => {
    expect(() => parseEntries('csv', text)).toThrow('line 1: separator is ambiguous; add a key,value header')
    const [key, data] = text.split(/[\t\r\n]/)
    expect(parseEntries('csv', `key\tvalue\n${text}`).entries[0]).toMatchObject({ key, data })
  }
)

test.each([
  ['a quoted tab in a key', '"a\tb",1\n', 'a\tb'],
  ['a tab at the start', '\ta,"1"\n', '\ta'],
  ['a tab on a line of its own', '\t\na,1\n', 'a'],
  ['a tab in a key, below a sep= line', 'sep=,\na\tb,"1"\n', 'a\tb']
])('a comma-separated file may have %s', (_, text, key) => {
  expect(parseEntries('csv', text).entries).toMatchObject([{ key, data: '1' }])
})

test.each([
  ['\t', ['line 4: ttl 7.200 read as 7.2 seconds, not 7200']],
  [',', []]
])('with the separator %j, the TTL 7.200 is 7.2 s, and the notes are %j', (separator, expected) => {
  const text = 'key,value,ttl_seconds\na,1,0.500\n\nb,2,7.200\nc,3,3.600\n'.replaceAll(',', separator)
  const { entries, notes } = parseEntries('csv', text)
  expect(entries.map(({ ttlMs }) => ttlMs)).toEqual([500, 7200, 3600])
  expect(notes).toEqual(expected)
})

test.each([
  ['spaces within quotes, in a padded table', 'key  , value\n" a " , " b "  \n', ' a ', ' b '],
  ['spaces, below a header without them', 'key,value,"Note, old"\n a , b \n', ' a ', ' b '],
  ['a byte order mark inside a value', 'key,value\na,\ufeffb\ufeffc\n', 'a', '\ufeffb\ufeffc'],
  ['a byte order mark at the start of a line of a value', 'key,value\na,"b\n\ufeffc"\n', 'a', 'b\n\ufeffc'],
  ['a row that only starts like the header', 'key,value,owner\nkey,value,4f2a\n', 'key', 'value']
])('keeps %s', (_, text, key, data) => {
  expect(parseEntries('csv', text).entries).toMatchObject([{ key, data }])
})

test('tables that the lab writes come back unchanged', async () => {
  const word = fc.string({ unit: fc.constantFrom(...'a0=+-@\'",;\t\r\n e1.'), minLength: 1, maxLength: 8 })
  const pairs = fc.uniqueArray(fc.tuple(word, word), { selector: ([key]) => key, minLength: 1, maxLength: 5 })
  await fc.assert(
    fc.property(pairs, (rows) => {
      const { entries } = parseEntries('csv', [['key', 'value'], ...rows].map(csvLine).join(''))
      expect(entries.map(({ key, data }) => [key, data])).toEqual(rows)
    })
  )
})

test('quoted cells of a padded table come back unchanged', async () => {
  const word = fc.string({ unit: fc.constantFrom(...'aé",;\t\n '), maxLength: 4 })
  const padding = fc.constantFrom('', ' ', '   ')
  await fc.assert(
    fc.property(word, word, padding, fc.constantFrom(',', ';', '\t'), (end, data, pad, separator) => {
      const row = [`k${end}`, data].map((cell) => `${pad}"${cell.replaceAll('"', '""')}"${pad}`).join(separator)
      expect(parseEntries('csv', `key ${separator}value\n${row}\n`).entries).toMatchObject([{ key: `k${end}`, data }])
    }),
    { numRuns: 1000 }
  )
})
