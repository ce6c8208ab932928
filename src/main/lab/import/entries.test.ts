import { expect, test } from 'vitest'
import { LabFailure } from '../../host/protocol/failure'
import { inlineReader } from './reader'
import { parseEntries as readEntries } from './entries'

const parseEntries = (format: 'json' | 'csv', text: string) => readEntries(format, text).entries

const utf8 = (key: string, data: string, ttlMs = 0) => ({ key, encoding: 'utf8', data, ttlMs })

test('JSON: a list of entries, or a map of keys', () => {
  expect(
    parseEntries('json', '[{"key":"a","value":"1"},{"key":"b","value":"/w==","encoding":"base64","ttlSeconds":1.5}]')
  ).toEqual([utf8('a', '1'), { key: 'b', encoding: 'base64', data: '/w==', ttlMs: 1500 }])
  expect(parseEntries('json', '{"a": "1", "__proto__x": "2"}')).toEqual([utf8('a', '1'), utf8('__proto__x', '2')])
})

test('JSON: keys keep the order and the lines of the text, whatever they look like', () => {
  const text = '\ufeff{"b": "1",\r\n"10": "2",\r"2": "3",\n"__proto__": "4", "\\u0061": "5"}'
  expect(parseEntries('json', text).map(({ key, data }) => [key, data])).toEqual([
    ['b', '1'],
    ['10', '2'],
    ['2', '3'],
    ['__proto__', '4'],
    ['a', '5']
  ])
})

test.each(['27', '1.50', '-0', '1E3', '1e999', '12345678901234567890', 'true', 'false'])(
  'JSON: %s is stored as it is written, as in CSV',
  (literal) => {
    const entries = parseEntries('csv', `key,value\nann,${literal}\n${literal},${literal}`)
    expect(entries).toEqual([utf8('ann', literal), utf8(literal, literal)])
    expect(parseEntries('json', `\ufeff{"\\u0061nn" :\r\n${literal} , "${literal}":${literal}}\n`)).toEqual(entries)
    const rows = `[{"note":{"Value":0},"Value":${literal},"key":"ann"}, {"key":${literal},"value":${literal}}]`
    expect(parseEntries('json', rows)).toEqual(entries)
  }
)

test('JSON: a table converted to JSON gives the same entries as the table, and its extra fields are noted', () => {
  const rows = [
    { Key: 'a', Value: '1', encoding: '', ttlSeconds: '3600', comment: 'x' },
    { Key: 'b', Value: '2', encoding: 'UTF8', ttlSeconds: '', comment: '' }
  ]
  const csv = [Object.keys(rows[0]!), ...rows.map((row) => Object.values(row))].join('\n')
  const entries = [utf8('a', '1', 3_600_000), utf8('b', '2')]
  expect(parseEntries('csv', csv)).toEqual(entries)
  expect(readEntries('json', JSON.stringify(rows))).toEqual({ entries, notes: ['fields ignored: "comment"'] })
})

test('JSON: a lone entry, as PowerShell writes a list of one, is one key', () => {
  expect(readEntries('json', '{"key": "plum", "value": "purple", "ttlSeconds": 600}')).toEqual({
    entries: [utf8('plum', 'purple', 600_000)],
    notes: ['read as one entry, with the key "plum"']
  })
  expect(parseEntries('json', '{\r\n    "Value":  1.50,\r\n    "Key":  7\r\n}')).toEqual([utf8('7', '1.50')])
})

test('JSON: a map may have a key named like a field, and a large map both', () => {
  expect(parseEntries('json', '{"key": "a", "encoding": "b"}')).toEqual([utf8('key', 'a'), utf8('encoding', 'b')])
  const words = ['key', 'value', ...'abcdefghijklmnopqrstuvwxyz']
  const text = JSON.stringify(Object.fromEntries(words.map((word) => [word, '1'])))
  expect(parseEntries('json', text)).toEqual(words.map((word) => utf8(word, '1')))
})

test('JSON: exactly the limit of entries is accepted', () => {
  const text = JSON.stringify(Array.from({ length: 100_000 }, (_, i) => ({ key: `k${i}`, value: '' })))
  expect(parseEntries('json', text)).toHaveLength(100_000)
})

test('CSV: line endings may be mixed', () => {
  const text = 'key,value\na,1\r\nb,"2\r\n2"\rc,3\n\r\nd,4'
  expect(parseEntries('csv', text)).toEqual([utf8('a', '1'), utf8('b', '2\r\n2'), utf8('c', '3'), utf8('d', '4')])
})

test('CSV: columns by name, quotes, several lines in one cell, a byte order mark, empty lines', () => {
  const text = '\ufeffvalue,key,ttl_seconds\r\n"a, ""b""\nc",k1,60\r\n\r\nx,k2,\r\n'
  expect(parseEntries('csv', text)).toEqual([utf8('k1', 'a, "b"\nc', 60_000), utf8('k2', 'x')])
  expect(parseEntries('csv', 'key,value,encoding\nk,AA==,base64\n')).toEqual([
    { key: 'k', encoding: 'base64', data: 'AA==', ttlMs: 0 }
  ])
})

const invalid: [format: 'json' | 'csv', text: string, message: string][] = [
  ['json', '', 'line 1: not JSON: '],
  ['json', '[\n  {"key": "a" "value": "1"}\n]', 'line 2: not JSON: '],
  ['json', '// no\n[]', 'line 1: not JSON: '],
  ['json', '"text"', 'line 1: not an array or an object: '],
  ['json', '[]', 'no entries in the JSON text'],
  ['json', '[\n{"key":"a","value":"1"},\n7]', 'line 3: not an entry: 7'],
  ['json', '[\n{"key":"a","value":"1"},\n\n{"value":"1"}]', 'line 4: no key'],
  [
    'json',
    '[\n{"name":"a","price":1}]',
    'line 2: no key: expected the fields key,value[,encoding][,ttl_seconds], found "name,price"'
  ],
  ['json', '[{"key":"a","val":1}]', 'expected the fields key,value[,encoding][,ttl_seconds], found "key,val"'],
  ['json', '[{"key":"a"}]', 'line 1: no value for key "a"'],
  ['json', '{"a": "1",\n"b": {}}', 'line 2: value of "b" is not a string, number or boolean: {}'],
  ['json', '[{"key":"a","value":[1]}]', 'line 1: value of "a" is not a string, number or boolean: [1]'],
  ['json', '[{"key":null,"value":"1"}]', 'line 1: key is not a string, number or boolean: null'],
  ['json', '{"key":"a","value":"1"}\n{"key":"b","value":"2"}\n', 'seems to be JSON Lines, with an object on each line'],
  ['json', '\ufeff{"a":1} \r\n\r\n{"b":2}', 'Use one array, [{"key": …, "value": …}, …], or one object'],
  ['json', '[{"key":"a","value":"1","Key":"b"}]', 'line 1: duplicate field: "Key"'],
  ['json', '[{"key":"a","value":"1","ttlSeconds":"soon"}]', 'line 1: ttl is not a number of seconds above 0: "soon"'],
  ['json', '[{"key":"a","value":"1","ttlSeconds":-1}]', 'line 1: ttl is not a number of seconds above 0: -1'],
  [
    'json',
    '[{"key":"a","value":"1","ttlSeconds":4e8}]',
    'line 1: ttl is over the limit of 315360000 seconds: 400000000'
  ],
  ['csv', 'key\tvalue\na\t"open\nb\t{"c":1}\n', 'line 2: not CSV: invalid closing quote'],
  ['csv', 'key\tvalue\na\t1\nb\t"c""d" e\n', 'line 3: not CSV: invalid closing quote'],
  ['json', '[{"key":"a","value":"1","encoding":"hex"}]', 'line 1: unknown encoding: "hex"'],
  ['json', '[{"key":"a","value":"1"},\n{"key":"a","value":"2"}]', 'line 2: duplicate key, first on line 1: "a"'],
  ['json', '{"dup": "1",\n"dup": "2"}', 'line 2: duplicate name, first on line 1: "dup"'],
  ['json', '[{"key":"a",\n"key":"b","value":"1"}]', 'line 2: duplicate name, first on line 1: "key"'],
  ['json', '{"b": "1",\n"7": "2",\n"1": null}', 'line 3: value of "1" is not a string, number or boolean: null'],
  ['json', '{"b": "1",\n"\\u0062": "2"}', 'line 2: duplicate name, first on line 1: "b"'],
  ['json', '[\n{"key":"a\ud800","value":"1"}]', 'line 2: not valid Unicode: "\\ud800'],
  ['json', '[\n{"key":"a","value":"\\udc00"}]', 'line 2: value is not valid Unicode: "\\udc00"'],
  ['json', '[\n{"key":"\\udc00","value":"1"}]', 'line 2: key is not valid Unicode: "\\udc00"'],
  ['json', '['.repeat(100_000), 'line 1: nested too deeply: more than 64 levels'],
  ['json', '[}'.repeat(100_000), 'line 1: nested too deeply: more than 64 levels'],
  ['json', `[${`[${'0,'.repeat(99)}0],`.repeat(80_000)}[]]`, 'line 1: too many values: more than 8000000'],
  ['json', `[\n${'[],'.repeat(100_000)}[]]`, 'line 2: too many entries: more than the limit of 100000'],
  // Reading stops at the limit, and so does not reach the brackets.
  ['json', `{${'"k":1,\n'.repeat(100_001)}${'['.repeat(100)}`, 'line 100000: too many entries: more than the limit'],
  ['json', `{"keys": [${'1,'.repeat(100_001)}${'['.repeat(100)}`, 'line 1: too many entries: more than the limit'],
  ['json', '{"key":"a","value":"1","note":"x"}', 'line 1: the object may be one entry or 3 keys. Use an array'],
  ['json', '\n{"key":"a","value":"1","ttlSeconds":"soon"}', 'line 2: ttl is not a number of seconds'],
  ['csv', `key,value\n${'k,v\n'.repeat(100_001)}`, 'too many entries: more than the limit of 100000'],
  ['csv', `key,value\n${','.repeat(5_000_000)}x`, 'line 2: '],
  ['csv', `key,value\nk,${'v'.repeat(3_000_000)}`, 'line 2: not CSV: max record size'],
  ['csv', 'key,value,value\na,1,2\n', 'line 1: duplicate column: value'],
  ['csv', 'key,value\na,1\nb,\ud800', 'line 3: not valid Unicode: "\\ud800'],
  ['csv', 'key,value\r\n"a\r\nb",1\r\nc\r\n', 'line 4: 1 cells instead of 2'],
  ['csv', 'key,value\n"a\r\nb",1\rc,"1', 'line 4: not CSV: quote not closed'],
  ['csv', '', 'line 1: header is not key,value[,encoding][,ttl_seconds]: ""'],
  ['csv', 'key,value\n', 'no entries in the CSV text'],
  ['csv', 'name,value\na,1\n', 'line 1: header is not key,value[,encoding][,ttl_seconds]: "name,value"'],
  ['csv', 'key,value\na,1,2\n', 'line 2: 3 cells instead of 2'],
  ['csv', 'key,value\n"a\nb",1\nc\n', 'line 4: 1 cells instead of 2'],
  ['csv', 'key,value\n"a\nb",1\n"a\nb",2\n', 'line 4: duplicate key, first on line 2: "a\\nb"'],
  ['csv', 'key,value\na,"1\n', 'line 2: not CSV: quote not closed'],
  ['csv', 'key,value\na"b,1\n', 'line 2: not CSV: invalid opening quote'],
  ['csv', 'key,value,ttl_seconds\na,1,soon\n', 'line 2: ttl is not a number of seconds above 0: "soon"'],
  ['csv', `key,value\n${'k'.repeat(1025)},1\n`, 'line 2: key too long: 1025 bytes (limit 1024): ']
]

// Some inputs have millions of characters, so name each test by its message.
test.each(invalid.map(([format, text, message]) => ({ format, text, message })))(
  '$format is refused: $message',
  async ({ format, text, message }) => {
    const failure: unknown = await inlineReader.read('entries', { format, text }).catch((cause: unknown) => cause)
    expect(failure).toBeInstanceOf(LabFailure)
    expect(failure).toMatchObject({ code: 'invalid', message: expect.stringContaining(message) })
  }
)

test.each(['', 'key\tvalue\n', 'sep=\t\n', 'The "users"\nkey\tvalue\n'])(
  'between tabs, a quote inside an unquoted cell is text, after %j',
  (head) => {
    for (const value of ['{"name":"Ada"}', '{"a":"","b":["c","d"]}', '5" disk'])
      expect(parseEntries('csv', `${head}u1\t${value}\nu2\t"""a""\tb"\n`)).toEqual([
        utf8('u1', value),
        utf8('u2', '"a"\tb')
      ])
  }
)

test('a quoted tab does not make a comma-separated file ambiguous', () => {
  expect(parseEntries('csv', 'a,"b\tc"\n')).toEqual([utf8('a', 'b\tc')])
})

test.each([
  ['csv', 'key,value,encoding,ttl_seconds\na,1,UTF-8,0\n'],
  ['json', '[{"key":"a","value":"1","encoding":"utf-8","ttlSeconds":0}]']
] as const)('%s: a TTL of 0 means no expiry, and utf-8 means utf8', (format, text) => {
  expect(parseEntries(format, text)).toEqual([utf8('a', '1')])
})

test('a snapshot is refused with a pointer to Restore, but a key may be named like its first field', () => {
  const snapshot = '{"format":"torus-lab-snapshot","nodes":[]}'
  for (const text of [snapshot, `${snapshot}\n{"block":1}\n`])
    expect(() => parseEntries('json', text)).toThrow('Restore as live ring')
  expect(parseEntries('json', '{"format":"torus-lab-snapshot"}')).toEqual([utf8('format', 'torus-lab-snapshot')])
})
