import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { idSpace, SPACE_160 } from '../../shared/ring/ids'
import type { Snapshot } from '../../shared/formats/snapshot'
import { hashId } from '../rpc/wire/hash'
import { readSnapshot, SnapshotError } from './snapshot'

const A = 'a'.repeat(40)
const B = 'b'.repeat(40)

const read = (document: unknown): Snapshot => readSnapshot(document, hashId)

function snapshot(): Snapshot {
  const node = {
    address: '127.0.0.1:50051',
    state: 'running',
    sinceMs: 1,
    startedAtMs: 0,
    predecessor: A,
    successors: [A],
    fingers: [{ from: 0, to: 159, node: A }],
    servedFrom: A
  } as const
  return {
    format: 'torus-lab-snapshot',
    version: 1,
    exportedAt: '2030-01-01T00:00:00.000Z',
    writer: 'test',
    lab: { startedAt: 0, atMs: 5, seq: 7 },
    settings: { bits: 160, successors: 8, stabilizeIntervalMs: 2000 },
    clock: { rate: 1, paused: false },
    latency: [{ from: A, to: null, ms: 2 }],
    health: { level: 'ideal', sentence: '1 node · ring ideal · 1 key', broken: [], lostKeys: 0 },
    nodes: [{ ...node, id: A, successors: [...node.successors], fingers: [...node.fingers] }],
    keys: [
      {
        key: 'k',
        id: hashId(SPACE_160, 'k'),
        encoding: 'utf8',
        value: 'v',
        version: `1.0.${A}`,
        expiresAt: null,
        deleted: false,
        holders: [A]
      }
    ],
    events: [{ type: 'user', action: 'node.add', text: 'add 1', nodes: [], seq: 7, atMs: 4 }]
  }
}

test('a document comes back as it was written', () => {
  expect(read(JSON.parse(JSON.stringify(snapshot())))).toEqual(snapshot())
})

test('ids and enum values may be in upper case, while keys and values keep theirs', () => {
  const original = snapshot()
  Object.assign(original.keys[0]!, { key: 'ABC', id: hashId(SPACE_160, 'ABC'), value: 'RUNNING' })
  const text = JSON.stringify(original).replace(/[0-9a-f]{40}|"(running|utf8)"/g, (word) => word.toUpperCase())
  expect(text).toContain('"UTF8"')
  expect(read(JSON.parse(text))).toEqual(original)
})

type Fields = Record<string, unknown>

/** A document in which any field may be corrupted. */
interface Loose {
  settings: Fields
  nodes: Fields[]
  keys: (Fields & { holders: string[] })[]
  latency: Fields[]
  clock: Fields
}

/** Changes a document, or returns a replacement. */
type Spoil = (document: Loose) => unknown

/** Corrupts the only key. */
const key =
  (fields: Fields): Spoil =>
  ({ keys }) =>
    void Object.assign(keys[0]!, fields)

const violations: [name: string, spoil: Spoil, message: string | RegExp][] = [
  ['an array', () => [], 'snapshot is not an object: []'],
  ['another format', (d) => ({ ...d, format: 'zip' }), 'snapshot format is not torus-lab-snapshot: "zip"'],
  ['no format', (d) => ({ ...d, format: undefined }), 'not a snapshot: no "format" field'],
  ['no version', (d) => ({ ...d, version: undefined }), 'snapshot version is not a number above 0: null'],
  ['version 0', (d) => ({ ...d, version: 0 }), 'snapshot version is not a number above 0: 0'],
  ['a newer version', (d) => ({ ...d, version: 3 }), 'snapshot version not supported: 3 (this lab reads up to 2)'],
  ['a bad state', ({ nodes }) => void (nodes[0]!['state'] = 'asleep'), 'snapshot nodes.0.state'],
  ['a missing field', ({ keys }) => void delete keys[0]!['version'], 'snapshot keys.0.version'],
  ['too many bits', ({ settings }) => void (settings['bits'] = 161), 'snapshot settings.bits'],
  ['a short id', ({ nodes }) => void (nodes[0]!['predecessor'] = 'a'), 'snapshot nodes.0: not an id of 160 bits: a'],
  ['a node twice', ({ nodes }) => void nodes.push(nodes[0]!), `snapshot nodes.1.id: duplicate node: ${A}`],
  ['a key twice', ({ keys }) => void keys.push(keys[0]!), 'snapshot keys.1.key: duplicate key: "k"'],
  [
    'a key twice under two ids',
    ({ keys }) => void keys.push({ ...keys[0]!, id: B }),
    `snapshot keys.1.id: not the hash of "k", which is ${hashId(SPACE_160, 'k')}: ${B}`
  ],
  ['a clock too fast', ({ clock }) => void (clock['rate'] = 2), /snapshot clock.rate: .*: 2$/],
  ['a clock rate of 0', ({ clock }) => void (clock['rate'] = 0), /snapshot clock.rate: .*: 0$/],
  ['a latency too long', ({ latency }) => void (latency[0]!['ms'] = 70_000), /snapshot latency.0.ms: .*: 70000$/],
  [
    'a latency twice',
    ({ latency }) => void latency.push(latency[0]!),
    `snapshot latency.1: duplicate rule: ${A} → any`
  ],
  [
    'a maintenance interval that is too short',
    ({ settings }) => void (settings['stabilizeIntervalMs'] = 0.001),
    /stabilizeIntervalMs: .*0.001$/
  ],
  [
    'a maintenance interval that is too long',
    ({ settings }) => void (settings['stabilizeIntervalMs'] = 1e12),
    /stabilizeIntervalMs: .*: 1000000000000$/
  ],
  ['a list too long', ({ settings }) => void (settings['successors'] = 33), /snapshot settings.successors: .*: 33$/],
  ['no base64', key({ encoding: 'base64', value: '!!!' }), 'snapshot keys.0.value: value is not base64: "!!!"'],
  ['an empty key', key({ key: '' }), 'snapshot keys.0.key: key is empty: ""'],
  [
    'a long key',
    key({ key: 'ä'.repeat(1000) }),
    /snapshot keys.0.key: key too long: 2000 bytes \(limit 1024\): "ä+…"$/
  ],
  ['a lone surrogate in a key', key({ key: '\ud800' }), 'snapshot keys.0.key: key is not valid Unicode: "\\ud800"'],
  ['a lone surrogate in a value', key({ value: 'a\udc00' }), 'snapshot keys.0.value: value is not valid Unicode'],
  [
    'a large value',
    key({ value: 'v'.repeat(2 ** 20 + 1) }),
    /^snapshot keys.0.value: value too large: 1048577 bytes \(limit 1048576\)$/
  ],
  [
    'a large value as base64',
    key({ encoding: 'base64', value: 'AAAA'.repeat(349_526) }),
    'value too large: 1048578 bytes'
  ],
  [
    'an expiry time beyond the range of dates',
    key({ expiresAt: 8.64e15 + 2 }),
    /snapshot keys.0.expiresAt: .*: 8640000000000002$/
  ],
  ['a fractional expiry time', key({ expiresAt: 1.5 }), /snapshot keys.0.expiresAt: .*: 1.5$/],
  ['a malformed version', key({ version: 'first' }), 'snapshot keys.0.version: not a version: "first"'],
  ['a holder twice', key({ holders: [A, A] }), 'snapshot keys.0.holders: duplicate node'],
  [
    'fingers beyond the circle',
    ({ nodes }) => void (nodes[0]!['fingers'] = [{ from: 3, to: 1, node: A }]),
    'not exponents of 160 bits: 3 to 1'
  ],
  [
    'too many nodes',
    (d) => ({ ...d, nodes: Array(1025).fill(d.nodes[0]) }),
    /snapshot nodes: .*1024.*: \[\{"address".{60,70}…$/
  ],
  ['a malformed export time', (d) => ({ ...d, exportedAt: 'soon' }), 'snapshot exportedAt: not a time: "soon"'],
  ['an unknown holder', ({ keys }) => void keys[0]!.holders.push(B), `snapshot keys.0.holders: unknown node: ${B}`],
  [
    'a latency rule with a malformed id',
    ({ latency }) => void (latency[0]!['from'] = 'ff'),
    'snapshot latency: not an id of 160 bits: ff'
  ]
]

test.each(violations)('%s is refused by name', (_name, spoil, message) => {
  const document = JSON.parse(JSON.stringify(snapshot())) as Loose
  const spoilt = spoil(document) ?? document
  expect(() => read(spoilt)).toThrow(SnapshotError)
  expect(() => read(spoilt)).toThrow(message)
})

test('the example of the documentation is a snapshot, and every field of it is documented', () => {
  const text = readFileSync(new URL('../../../docs/reference/snapshot.md', import.meta.url), 'utf8')
  const example = JSON.parse(/```json\n([^]*?)```/.exec(text)![1]!)
  expect(read(example)).toEqual(example)
  const documented = text.slice(0, text.indexOf('## Example'))
  const names = (value: unknown): string[] =>
    typeof value !== 'object' || value === null
      ? []
      : Object.entries(value).flatMap(([name, inner]) => [...(Array.isArray(value) ? [] : [name]), ...names(inner)])
  const { events: _, ...fields } = example
  for (const name of names(fields)) expect(documented).toMatch(new RegExp(`[\`.]${name}[\`.\\[]`))
})

test('keys of one id are told apart on a small circle', () => {
  const small = idSpace(1)
  const document = snapshot()
  const [id, other] = ['0', '1'] as const
  const names = Array.from({ length: 20 }, (_, i) => `k${i}`).filter((name) => hashId(small, name) === id)
  const node = {
    ...document.nodes[0]!,
    id: other,
    predecessor: other,
    successors: [other],
    fingers: [],
    servedFrom: other
  }
  const keys = names.map((name) => ({ ...document.keys[0]!, key: name, id, holders: [other] }))
  const ring = { ...document, settings: { ...document.settings, bits: 1 }, latency: [], nodes: [node], keys }
  expect(read(ring).keys.map((recording) => recording.key)).toEqual(names)
})
