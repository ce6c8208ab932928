/** The situations of the levels fail wrong programs with their cause, and pass right ones of any design. */
import { describe, expect, test } from 'vitest'
import { OPTIONAL_NAMES, playLevel } from '../../../src/main/programs/levels'
import { detailsOf } from '../../../src/main/programs/report'
import { readScenario } from '../../../src/main/scenario/read'
import { firstFailure, folderWith, IS_NIGHTLY, lacks, play, SCORED, SEEDS } from '../testing'
import type { Edit } from '../wrong/mistakes'
import { DEFERRALS, DESIGNS } from './designs'
import { MISTAKES } from './mistakes'
import { inStarter, RELEASED, tutorialNode } from './node'

const SAMPLE = [
  'trims its values',
  'keeps the key of a write in a shared variable',
  'leaves out the last key of each full batch of a hand-over',
  'takes the writes of two senders for duplicates',
  'hands over keys as fields of the message',
  'reports a key as absent when its owner times out',
  'owns every id after it has forgotten its predecessor',
  'assigns the keys that stay after a hand-over',
  'ignores a write while it has no predecessor',
  'acknowledges a write during a hand-over, and stores it later',
  'empties its store when it is alone',
  'empties its store when its whole successor list has crashed',
  'gives no keys to a joining node while its predecessor is unknown',
  'forwards reads to its successor instead of taking its keys',
  'merges the keys of a node that leaves before a call, and stores them after it',
  'merges the keys of a node that leaves before a call, and adds them after it',
  'ignores a delete while it has no predecessor',
  'acknowledges a delete that failed',
  'hands over the record of a delete that a write has undone',
  'follows the tutorial of 0.4.0, and undoes an overwrite in a join',
  'follows the tutorial of 0.4.0, and undoes a delete'
]

/** Plays a teacher's level on the tutorial's node. */
async function playOwn(level: object, edits: Edit[] = [], seed = 1) {
  const program = { command: 'python3 node.py', folder: tutorialNode('own', ...edits), stepMs: null }
  const scenario = readScenario(JSON.stringify({ name: 'Own', ...level }))
  return (await playLevel(program, { level: 1, scenario }, { seed })).result.failure
}

describe.skipIf(lacks('python3'))('the situations', () => {
  test('every edit applies to the node', () => {
    for (const { name, edits } of [...MISTAKES, ...DESIGNS]) expect(() => tutorialNode(name, ...edits)).not.toThrow()
  })

  for (const { level, name, text, edits } of MISTAKES)
    test.runIf(IS_NIGHTLY || SAMPLE.includes(name))(`level ${level} fails a node that ${name}`, async () => {
      const { failure } = await play(tutorialNode(name, ...edits), level)
      expect(`${failure?.text} Hint: ${failure?.hint}`).toMatch(text)
      if (failure?.hint.includes('A node that joins')) expect(failure.text).toMatch(/joined|handed over/)
    })

  test('probes do not fail a node that they find locked, and no node sees the time that they take', async () => {
    for (const { name, edits } of DESIGNS.filter((one) => /locks its store|by the clock/.test(one.name)))
      expect((await play(tutorialNode(name, ...edits), 5)).failure?.text, name).toBeUndefined()
  })

  test('the largest hand-over leaves enough time for one key per round', async () => {
    const { name, edits } = DESIGNS.find((one) => one.name.includes('one key per round'))!
    expect((await play(tutorialNode(name, ...edits), 3)).failure?.text).toBeUndefined()
  })

  test('a write that continues in the trace of a tick is not judged lost', async () => {
    expect(await playOwn({ nodes: 3, keys: 6, steps: [{ after: 1 }] }, DEFERRALS.tick)).toBeNull()
  })

  for (const [i, { name, edits, lacks: missing = [] }] of DESIGNS.entries())
    test.runIf(IS_NIGHTLY).each(SEEDS.slice(0, i === 0 ? undefined : 10))(
      `${name} passes with seed %i`,
      async (seed) => {
        const others = OPTIONAL_NAMES.filter((one) => !missing.includes(one))
        const folder = tutorialNode(name, ...edits)
        for (const level of SCORED.filter((one) => one < 8 || others.includes(OPTIONAL_NAMES[one - 8]!))) {
          const { failure, review } = await play(folder, level, { seed, others })
          expect.soft([failure?.text, review], `level ${level}`).toEqual([undefined, undefined])
        }
      }
    )
})

describe.skipIf(lacks('python3'))('an optional field of the state', () => {
  test.each<[string, Edit]>([
    ['counts buckets', ['keys=keys))', 'keys=len({entry["id"] for entry in node.store.values()})))']],
    ['is malformed', ['fingers=node.fingers, keys=keys))', 'fingers=[{}], keys="many"))']]
  ])('that %s fails neither level 1 nor level 3', async (name, edit) => {
    expect(await firstFailure(tutorialNode(name, edit), [1, 3])).toBeUndefined()
  })

  test('is required by the level that checks it', async () => {
    const { failure } = await play(tutorialNode('one finger', ['fingers=node.fingers,', 'fingers=[None],']), 4)
    expect(failure?.text).toContain('reported 1 fingers, but 16-bit ids need 16')
  })

  test('does not stop the starter of a node that has no `store`', async () => {
    const source = inStarter()
      .replace('    store = {}', '    data = {}')
      .replace(/^[^]*# Plumbing/, (own) => own.replaceAll('node.store', 'node.data'))
    expect((await play(folderWith('no store', 'node.py', source), 1)).failure).toBeNull()
  })
})

describe.skipIf(lacks('python3'))('an explanation', () => {
  test('does not speak of joins on a ring of one node', async () => {
    const edit: Edit = ['    replicate()\n', '    node.store = {}\n']
    const { failure } = await play(tutorialNode('forgetful', edit), 1)
    expect(failure?.text).toMatch(/Its owner, \w+, deleted \d+ keys/)
    expect(failure?.hint).not.toMatch(/join|hands? over/)
  })

  test('does not blame a message that only acknowledges keys', async () => {
    const edits: Edit[] = [
      ['    replicate()\n', ''],
      [
        '    send(node.successors[0], "notify")\n',
        `    successor = node.successors[0]
    entries = (await call(successor, "notify"))["entries"]
    node.store = {**entries, **node.store}
    if entries:
        send(successor, "got", entries=entries)
`
      ],
      [
        '    await hand_over()\n',
        `    offered = {key: entry for key, entry in node.store.items() if not between(entry["id"], src, node.id)}
    return {"entries": offered if src == node.predecessor else {}}


@handler
async def got(src, body):
    for key in body["entries"]:
        node.store.pop(key, None)
`
      ]
    ]
    const { failure } = await play(tutorialNode('acknowledges', ...edits), 3)
    expect(failure?.text).not.toContain('`got`')
    expect(failure?.text).toContain('`notify`')
  })

  test('has no hint if the run shows no cause', async () => {
    const edit: Edit = [
      '    if body["key"] not in node.store:',
      '    if body["key"] not in node.store or body["key"] == "key:3":'
    ]
    const result = await play(tutorialNode('choosy', edit), 1)
    expect(result.failure).toMatchObject({ text: expect.stringContaining('"key:3"'), hint: '' })
    expect(detailsOf(result)).not.toContain('Hint')
  })

  test('of a crash names the other run of a handler that deleted the keys during an await', async () => {
    const notify = '    send(node.successors[0], "notify")\n'
    const edits: Edit[] = [
      ['node.store.pop(key, None)\n', 'del node.store[key]\n'],
      [notify, notify.repeat(3)]
    ]
    const steps = [{ add: ['c000'], expect: { writes: 'kept' } }, { after: 2000 }]
    const failure = await playOwn({ nodes: ['f000'], keys: 5, steps }, edits)
    expect(failure?.hint).toMatch(/^While `notify` waited for a reply, another run of `notify` deleted \d keys/)
  })

  test.each<[string, Edit, RegExp]>([
    ['a reply', ['reply["predecessor"]', 'reply["before"]'], /The reply is what `neighbors` returned/],
    ['a body after an await', ['value=body["value"])', 'value=body["data"])'], /The body of `write` has only/],
    [
      'a stored entry',
      ['not up_to(entry["id"], node.pre', 'not up_to(entry["hash"], node.pre'],
      /^The dictionary lacks/
    ]
  ])('of a field that %s lacks blames no other dictionary', async (_, edit, hint) => {
    const failure = await playOwn({ nodes: 1, keys: 1, steps: [{ after: 1000 }] }, [edit])
    expect(failure?.hint).toMatch(hint)
  })

  test('of an endless lookup names its handler, and not the tick that began it', async () => {
    const { failure } = await play(tutorialNode('and', ['x > a or x < b', 'x > a and x < b']), 1)
    expect(failure?.text).toMatch(/a lookup never ends: .* The handler involved is `lookup`\.$/)
  })

  test('of too many hops shows a mean that differs from the limit', async () => {
    const edit: Edit = ['            return finger\n', '            return finger\n        return node.successors[0]\n']
    const { failure } = await play(tutorialNode('first finger', edit), 4)
    expect(failure?.text).toMatch(/ask 4\.0+[1-9] of 16 nodes on average, where 4 are enough/)
  })
})

describe.skipIf(lacks('python3'))("a teacher's level", () => {
  const crashedSuccessor = {
    nodes: ['1800', '3000', '5000', '7000', 'a000', 'c000'],
    steps: [
      { after: 10_000, crash: ['n2', 'n3'], add: ['7100', '6000', '8000'], expect: { ring: 'ideal', withinMs: 30_000 } }
    ]
  }

  test("the tutorial's node joins again if it is given a crashed successor", async () => {
    for (const seed of SEEDS.slice(0, 20)) expect(await playOwn(crashedSuccessor, [], seed)).toBeNull()
    expect((await playOwn(crashedSuccessor, RELEASED))?.text).toMatch(/6000 is a ring of its own: it joined with 7000/)
  })

  test("the tutorial's replication undoes no overwrite or delete, on two nodes or during a leave", async () => {
    const check = { after: 2000, expect: { writes: 'kept', withinMs: 0 } }
    const steps = [
      { after: 2000, put: { 'key:1': 'second' }, delete: ['key:2'] },
      check,
      { put: { 'key:3': 'second' }, delete: ['key:4', 'key:5'] },
      { leave: 'n1' },
      check
    ]
    const level = { nodes: ['0000', 'ffff'], keys: 5, steps }
    expect(await playOwn(level)).toBeNull()
    expect(await playOwn(level, RELEASED)).not.toBeNull()
  })

  test('a leave does not have to bring back the keys that an earlier crash has lost', async () => {
    const ideal = { ring: 'ideal', withinMs: 30_000 }
    const steps = [
      { crash: 'n1', expect: ideal },
      { after: 2000, leave: 'n2' }
    ]
    expect(await playOwn({ nodes: ['1000', 'a000', 'e000'], keys: 10, steps }, [['    replicate()\n', '']])).toBeNull()
  })

  test('an error reply with a value field, as the Go starter sends, is not treated as a successful read', async () => {
    const level = { nodes: 1, keys: 1, steps: [{ expect: { writes: 'kept', withinMs: 0 } }] }
    const failure = await playOwn(level, [
      ['"text": error.text}', '"text": error.text, "value": ""}'],
      ['if body["key"] not in node.store:', 'if True:']
    ])
    expect(failure?.text).toMatch(/"key:1" \(id \w+\) is absent, although it was written/)
  })

  test.each([
    [{ value: { 'key:1': 'other' } }, /is "value 1", but the level requires it to be "other"\.$/],
    [{ live: 2 }, /^Step 1 of the level requires 2 live nodes, but found: 1\.$/]
  ])('the unmet expectation %j is put into words', async (expected, text) => {
    const failure = await playOwn({ nodes: 1, keys: 1, steps: [{ expect: { ...expected, withinMs: 0 } }] })
    expect(failure?.text).toMatch(text)
  })
})
