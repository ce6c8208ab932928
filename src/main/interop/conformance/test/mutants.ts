/** Variants of the node in examples/typescript: correct ones, and mutants with one bug each. */
import type { Change } from './changed-node-testing'

interface Mutant {
  name: string
  changes: readonly Change[]
  /** The check that must find the bug, and the violation that it must report: method and field, and message. */
  check: string
  field: string
  message: string
}

/** Mutants that cause the same violation. */
const told = (check: string, field: string, says: string, rows: Record<string, Change | readonly Change[]>): Mutant[] =>
  Object.entries(rows).map(([name, change]) => {
    const changes = (typeof change[0] === 'string' ? [change] : change) as readonly Change[]
    return { name, changes, check, field, message: says }
  })

const PUT = "'write', key, { value,"
const GOT = 'return { ...found.record, found: found.record !== null, owner }'
const KEY = 'const request = { key, keyId: idOf(key),'
const STORED = 'records.set(request.key, { ...request, operation, version })'
const BROUGHT = 'if (isNewer(record.version, records.get(record.key)?.version)) records.set(record.key, record)'
const GIVE = "for (const record of arc) await call(range.to, 'bringHome', { from, records: [record], range })"
const ENDS = 'expiresAtMs: ttlMs && Date.now() + ttlMs'
const stored = (change: string): Change => [STORED, STORED.replace(' })', `, ${change} })`)]
const brought = (change: string): Change => [BROUGHT, BROUGHT.replace(', record)', `, { ...record, ${change} })`)]
const given = (change: string): Change => [GIVE, GIVE.replace('[record]', `[{ ...record, ${change} }]`)]

/** Correct nodes, including one that differs from the example wherever own-node.proto allows. */
export const RIGHT: readonly { name: string; changes: readonly Change[] }[] = [
  { name: 'is the example', changes: [] },
  {
    name: 'does otherwise all that may be done otherwise',
    changes: [
      ["operation: randomBytes(12).toString('hex'), ", ''],
      [
        'return { written: { version, existed } }',
        'return { written: { version, existed: existed && request.deleted } }'
      ],
      [
        GIVE,
        `const [small, large] = [false, true].map((isLarge) => arc.filter(({ value }) => value.length > 9999 === isLarge))
         for (const some of [small, ...large.map((one) => [one])]) await call(range.to, 'bringHome', { from, records: some, range })`
      ],
      // A range that does not fit is treated as already served.
      ['demand(serves(range.end),', 'demand(true,'],
      [
        'checkId(node.id)',
        "checkId(node.id); demand(node.id.equals(idOf(node.address)), 'id is not the hash of the address')"
      ]
    ]
  }
]

const PLACE: readonly Mutant[] = [
  ...told('routes', 'Ping node.id', 'has an id that is not the hash of its address', {
    'has an id of its own making': ['id: idOf(address), address }', "id: idOf('me'), address }"]
  }),
  ...told('routes', 'Ping life', 'says another life with each answer', {
    'says another life each time': [
      'ping: () => ({ node: self, life })',
      "ping: () => ({ node: self, life: randomBytes(16).toString('hex') })"
    ]
  }),
  ...told('routes', 'Ping life', 'has a life that others may have too', {
    'has a short life': ['const life = randomBytes(16)', 'const life = randomBytes(4)']
  }),
  ...told('routes', 'Neighbours life', 'says another life than in Ping', {
    'has another life for its neighbours': ['servedFrom: start, life })', "servedFrom: start, life: 'other' })"]
  }),
  ...told('routes', 'Neighbours successors', 'has no successor', {
    'has no successors': ['successors: succ, servedFrom', 'successors: [], servedFrom']
  }),
  ...told('routes', 'Neighbours served_from', 'never serves a range', {
    'never serves': ['successors: succ, servedFrom: start', 'successors: succ, servedFrom: null']
  }),
  ...told('routes', 'Neighbours served_from', 'is alone and does not serve all ids', {
    'serves a part of the circle': ['start = pred.id\n', "start = idOf('half')\n"]
  }),
  ...told('routes', 'Route owner.predecessor', 'names another predecessor in Route than in Neighbours', {
    'forgets who is before the owner': ['owner: self, predecessor: pred.id', 'owner: self, predecessor: idOf(life)']
  }),
  ...told('routes', 'Route owner', 'does not own its own id', {
    'leaves the end out of an arc': ['between(a, x, b) || x.equals(b)', 'between(a, x, b)']
  })
]

const KEYS: readonly Mutant[] = [
  ...told('keys', 'Get value', 'does not give back what was put', {
    'cuts values at 64 bytes': [PUT, PUT.replace('value,', 'value: value.subarray(0, 64),')],
    'takes values for text': [PUT, PUT.replace('value,', 'value: Buffer.from(value.toString()),')],
    'gives values without their last zeros': [
      GOT,
      `const text = found.record?.value.toString('latin1').replace(/\\0+$/, ''); return { ...found.record, value: Buffer.from(text ?? '', 'latin1'), found: found.record !== null, owner }`
    ],
    'loses all values': [GOT, GOT.replace('found:', 'value: null, found:')]
  }),
  ...told('keys', 'Get found', 'does not give back what was put', {
    'does not find empty values': [GOT, GOT.replace('found.record !== null', '!!found.record?.value.length')]
  }),
  ...told('keys', 'Get key', 'takes two keys for one', {
    'writes keys in lower case': [KEY, `key = key.toLowerCase(); ${KEY}`],
    'trims keys': [KEY, `key = key.trim(); ${KEY}`],
    'normalises keys': [KEY, `key = key.normalize('NFC'); ${KEY}`],
    'cuts keys': [KEY, `key = key.length > 1024 ? key : key.slice(0, 1000); ${KEY}`]
  }),
  ...told('keys', 'Put status', 'does not put a value of 1048576 bytes under a key of 27', {
    'refuses 1 MiB': ['value.length <= 1 << 20', 'value.length < 1 << 20']
  }),
  ...told('keys', 'Delete existed', 'says that a key was there that never was', {
    'says of every key that it existed': [
      'return { existed: written.existed, owner }',
      'return { existed: true, owner }'
    ]
  }),
  ...told('keys', 'Delete existed', 'does not say that the deleted key was there', {
    'says of no key that it existed': ['return { existed: written.existed, owner }', 'return { existed: false, owner }']
  }),
  ...told('keys', 'Get found', 'gives back a deleted key', { 'gives deleted keys back': ['!one.deleted &&', ''] }),
  ...told('keys', 'Lookup response', 'gives an answer that cannot be read', {
    'answers Lookup with nothing': ['({ owner: await lookup(id, self.address) })', '({})']
  }),
  ...told('keys', 'Get response', 'gives an answer that cannot be read', {
    'does not say who owns what it gets': [GOT, GOT.replace(', owner }', ' }')]
  }),
  ...told('keys', 'Put owner', 'names another owner than Lookup', {
    'names another owner to who puts': [`${ENDS} })`, `${ENDS} }).then(() => ({ owner: { id: idOf(key), address } }))`]
  }),
  ...told('keys', 'Get expires_at_ms', 'does not say when a key ends, in milliseconds since 1970 as uint64', {
    'ignores the time to live': [ENDS, 'expiresAtMs: 0'],
    'takes the time to live for a moment': [ENDS, 'expiresAtMs: ttlMs'],
    'says expires_at_ms of Get as a double': ['uint64 expires_at_ms = 3', 'double expires_at_ms = 3']
  }),
  ...told('keys', 'Get found', 'ignores the time to live', {
    'keeps keys for ever': [' && (one.expiresAtMs === 0 || one.expiresAtMs > Date.now())', '']
  })
]

const INPUT: readonly Mutant[] = [
  ...told('bad input', 'Put status', 'takes a value of 1 MiB and a byte', {
    'takes more than 1 MiB': ['value.length <= 1 << 20', 'value.length <= 1 << 21']
  }),
  ...told('bad input', 'Put status', 'takes a key of 513 characters and 1,026 bytes', {
    'counts characters of keys': ['Buffer.byteLength(key)', 'key.length']
  }),
  ...told('bad input', 'Put status', 'takes an empty key', {
    'takes empty keys': ['length > 0 && length <= 1024', 'length <= 1024']
  }),
  ...told('bad input', 'Write status', 'takes an id that is not the hash of its key', {
    'takes any id for a key': ['demand(idOf(key).equals(keyId),', 'demand(true,']
  }),
  ...told('bad input', 'Route status', 'takes an id of 19 bytes', {
    'takes ids of any width': ['demand(id.length === 20,', 'demand(id.length > 0,']
  }),
  ...told('bad input', 'Put status', 'refuses an empty key with another status', {
    'calls a wrong request a fault of its own': ['code = INVALID_ARGUMENT)', 'code = INTERNAL)']
  })
]

const OWNER: readonly Mutant[] = [
  ...told('owner', 'Read record.expires_at_ms', 'does not give back the record that was written', {
    'forgets when a key ends': stored('expiresAtMs: 0'),
    'says expires_at_ms of records as a double': ['uint64 expires_at_ms = 5', 'double expires_at_ms = 5']
  }),
  ...told('owner', 'Read record.operation', 'does not give back the record that was written', {
    'forgets the operation': stored("operation: ''")
  }),
  ...told('owner', 'Read record.version', 'does not give back the record that was written', {
    'says another version than it keeps': stored('version: { ...version, counter: 77 }')
  }),
  ...told('owner', 'Write written.version', 'applies a retry of the same operation twice', {
    'applies retries': ['held?.operation === operation', 'false']
  }),
  ...told('owner', 'Write written.version', 'gives a later write no newer version', {
    'gives versions by its clock alone': ['Math.max(Date.now(), held?.version.wallMs ?? 0)', 'Date.now()']
  }),
  ...told('owner', 'Write written.existed', 'does not say whether there was a key that another node has it delete', {
    'says of every write that the key existed': ['const existed = isVisible(held)', 'const existed = true']
  }),
  ...told('owner', 'BringHome record.value', 'does not keep a record that is brought', {
    'loses the values that it is given': brought('value: Buffer.alloc(0)')
  }),
  ...told('owner', 'BringHome record.version', 'lets an older record replace a newer one', {
    'keeps what comes last': [BROUGHT, 'records.set(record.key, record)']
  }),
  ...told('owner', 'BringHome record.version', 'does not let a newer record replace an older one', {
    'keeps what comes first': [BROUGHT, 'if (!records.has(record.key)) records.set(record.key, record)']
  }),
  ...told('owner', 'BringHome record.version', 'does not order versions by their writer', {
    'orders versions without the writer': [' || a.writer.compare(b.writer)', '']
  }),
  ...told('owner', 'BringHome records', 'lets an older copy bring a deleted key back', {
    'forgets deleted keys': [STORED, `if (request.deleted) records.delete(request.key); else ${STORED}`]
  })
]

const HAND_OFF = 'neighbours and hand-off'

const GIVING: readonly Mutant[] = [
  ...told(HAND_OFF, 'Notify predecessor', 'answers notify but never takes a predecessor', {
    'never takes a predecessor': ['pred = node\n', 'pred = before\n']
  }),
  ...told(HAND_OFF, 'Notify caller', 'never notifies its successor', {
    'never notifies': ["await call(place.node, 'notify', { node: self, life })", 'await null']
  }),
  ...told(HAND_OFF, 'BringHome caller', 'never gives its predecessor the range that is its own', {
    'keeps the range of its predecessor': ['start && between(start, pred.id, self.id)', 'false']
  }),
  ...told(HAND_OFF, 'BringHome records', 'leaves records out of a range that it gives away', {
    'gives a range without its records': [GIVE, ''],
    'gives one record of all': [GIVE, GIVE.replace('of arc', 'of arc.slice(-1)')]
  }),
  ...told(HAND_OFF, 'BringHome record.value', 'changes records of a range that it gives away', {
    'gives records without values': given('value: Buffer.alloc(0)'),
    'gives values of 7 bits a byte': given('value: record.value.map((byte: number) => byte & 127)'),
    'gives the first 64 bytes of values': given('value: record.value.subarray(0, 64)')
  }),
  ...told(HAND_OFF, 'BringHome request', 'asks its neighbour for what no node can take', {
    // This makes values grow, some beyond 1 MiB.
    'gives values as text': given('value: Buffer.from(record.value.toString())')
  }),
  ...told(HAND_OFF, 'BringHome record.expires_at_ms', 'changes records of a range that it gives away', {
    'gives records without their end': given('expiresAtMs: 0')
  }),
  ...told(HAND_OFF, 'BringHome record.version', 'changes records of a range that it gives away', {
    'gives records new versions': given('version: { ...record.version, wallMs: Date.now() + 5 }')
  }),
  ...told(HAND_OFF, 'BringHome record.deleted', 'changes records of a range that it gives away', {
    'gives records as deleted': given('deleted: true')
  }),
  ...told(HAND_OFF, 'BringHome records', 'brings more than 2 MiB of records in one call', {
    'gives all records in one call': [GIVE, "await call(range.to, 'bringHome', { from, records: arc, range })"]
  }),
  ...told(HAND_OFF, 'BringHome from.id', 'does not say who brings records', {
    'does not say who gives': ['const from = { id: self.id, life }', 'const from = { id: idOf(life), life }']
  }),
  ...told(HAND_OFF, 'Write outcome', 'acknowledges a write of a range on its way that the other node does not get', {
    'writes to a range on its way': [' && !(gift && inArc(gift.start, id, gift.end))', '']
  }),
  ...told(HAND_OFF, 'Read outcome', 'reads from a range on its way that the other node may serve already', {
    'reads from a range on its way': [
      'return serves(request.keyId) ?',
      'return serves(request.keyId) || (gift && inArc(gift.start, request.keyId, gift.end)) ?'
    ]
  }),
  ...told(HAND_OFF, 'Neighbours served_from', 'goes on serving a range that it gave away', {
    'goes on serving what it gave': ['= [null, range.end, ', '= [null, range.start, ']
  })
]

const TAKING: readonly Mutant[] = [
  ...told(HAND_OFF, 'Put status', 'does not bring a value to the owner of its key', {
    'takes itself for the owner of all keys': [
      'const owner = await lookup(request.keyId, self.address)',
      'const owner = self'
    ]
  }),
  ...told(HAND_OFF, 'Notify predecessor', 'takes a predecessor that is farther away than the one that it has', {
    'takes whoever notifies': [
      'if (!isNearer && (before.id.equals(node.id) || !(await isGone(before)) || pred !== before)) return {}',
      ''
    ]
  }),
  ...told(HAND_OFF, 'BringHome served_from', 'serves from a range on that does not lie beside its own', {
    'takes any range': ['if ((start ?? self.id).equals(range.end)) start', 'start']
  }),
  ...told(HAND_OFF, 'BringHome status', 'never takes the range of a predecessor that leaves', {
    'takes a range and does not serve it': ['start = range.start', 'start = range.end']
  }),
  ...told(HAND_OFF, 'Read record', 'loses or changes records of a range that it was given', {
    'loses the records of a range that it is given': [
      'for (const record of brought) {',
      'for (const record of range ? [] : brought) {'
    ]
  }),
  ...told(HAND_OFF, 'Read record.value', 'loses or changes records of a range that it was given', {
    'garbles the values of a range that it is given': brought(
      'value: range ? Buffer.from(record.value.toString()) : record.value'
    ),
    'cuts the values of a range that it is given': brought('value: range ? record.value.subarray(0, 64) : record.value')
  }),
  ...told(HAND_OFF, 'Read record.expires_at_ms', 'loses or changes records of a range that it was given', {
    'loses the end of records that it is given': brought('expiresAtMs: 0')
  }),
  ...told(HAND_OFF, 'Neighbours successors', 'keeps a node in its list that is gone', {
    'keeps the dead in its list': ['for (const head of [...succ, self])', 'for (const head of [...succ])']
  })
]

export const MUTANTS: readonly Mutant[] = [...PLACE, ...KEYS, ...INPUT, ...OWNER, ...GIVING, ...TAKING]
