/** Published designs pass, explanations point at the first wrong step, and programs that are not Chord are marked. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { describe, expect, test } from 'vitest'
import { playLevel } from '../../src/main/programs/levels'
import { readScenario } from '../../src/main/scenario/read'
import { folderWith, IS_NIGHTLY, lacks, play, scratch, SEEDS, shell } from './testing'
import { MISTAKES, writeMistake } from './wrong/mistakes'

/** Writes the recursive Python reference with these edits, and returns its folder. */
function variant(name: string, ...edits: [string, string][]): string {
  const folder = join(scratch, name)
  writeMistake({ name, base: 'recursive', edits }, folder)
  return folder
}

const mistake = (name: string): string => variant(name, ...MISTAKES.find((one) => one.name === name)!.edits)

describe.skipIf(lacks('python3'))('right programs', () => {
  test('keys may be handed over one per round', async () => {
    const folder = variant('slow', [
      '    if moving:\n',
      '    moving = dict(list(moving.items())[:1])\n    if moving:\n'
    ])
    expect((await play(folder, 3)).failure?.text).toBeUndefined()
  })

  test.runIf(IS_NIGHTLY)('a node may refresh a random finger per round, as in the 2001 paper', async () => {
    const folder = variant(
      'random',
      ['import sys\n', 'import random\nimport sys\n'],
      ['async def start():\n', 'async def start():\n    random.seed(node.id)\n'],
      ['i = node.next_finger\n', 'i = random.randrange(node.bits)\n']
    )
    for (const seed of SEEDS.slice(0, 10)) expect((await play(folder, 4, { seed })).failure?.text).toBeUndefined()
  })
})

describe.skipIf(lacks('python3'))('wrong programs', () => {
  test('a node without an ownership check fails level 7 on every seed', async () => {
    const folder = variant('textbook')
    for (const seed of SEEDS.slice(0, 10)) expect((await play(folder, 7, { seed })).failure?.rule).toMatch(/read|key/)
  })

  test('a node that serves its interval before the keys have arrived fails level 7', async () => {
    const check =
      '    if not node.predecessor or not up_to(body["id"], node.predecessor, node.id):\n        raise RpcError(UNAVAILABLE)\n'
    const folder = variant(
      'early',
      ['"get", key=body["key"]', '"get", key=body["key"], id=body["id"]'],
      ['def put(src, body):\n', `def put(src, body):\n${check}`],
      ['def get(src, body):\n', `def get(src, body):\n${check}`]
    )
    for (const seed of SEEDS.slice(0, 10)) expect((await play(folder, 7, { seed })).failure?.text).toContain('5000')
  })

  test('the failure points to the first wrong step, not to its repetition in the last round', async () => {
    const { failure, steps } = await play(mistake('never-notifies'), 2)
    expect(failure?.step?.number).toBeLessThan(steps / 10)
  })

  test('the hint for an ignored predecessor does not blame the wrap past zero', async () => {
    const { failure } = await play(mistake('notify-only-once'), 2)
    expect(failure?.rule).toBe('ignored-predecessor')
    expect(`${failure?.text} ${failure?.hint}`).not.toContain('zero')
  })

  test("the excerpt of a traceback shows the program's own line", async () => {
    const { failure } = await play(
      variant('no-await', ['owner = await find_owner(finger', 'owner = find_owner(finger']),
      1
    )
    expect(failure?.step?.stderr).toContain('node.py')
    expect(failure?.step?.stderr).not.toContain('encoder.py')
  })

  test('a program that sends between two steps gets a hint about threads and asyncio', async () => {
    const late = ['keys=len(node.store))\n', 'keys=len(node.store))\n            send(node.id, "ping")\n'] as [
      string,
      string
    ]
    expect((await play(variant('late', late), 1)).failure?.hint).toMatch(/With threads.* with asyncio/)
  })
})

describe.skipIf(lacks('python3'))('needs review', () => {
  const level = (more: object): string => JSON.stringify({ name: 'Level', points: 10, ...more })

  test('`levels` marks a node that knows the whole ring, and passes it', async () => {
    const folder = variant(
      'membership',
      ['    store = {}\n', '    store = {}\n    members = set()\n'],
      ['"successors": node.successors}', '"successors": node.successors, "members": sorted(node.members | {node.id})}'],
      ['    candidate = reply', '    node.members |= set(reply["members"])\n    candidate = reply'],
      [
        'def lookup(src, body):\n',
        'def lookup(src, body):\n    if src == "client":\n        return {"owner": min(node.members, key=lambda id: (id < body["id"], id))}\n'
      ]
    )
    folderWith('membership', 'large.jsonc', level({ nodes: 12, steps: [{ expect: { lookups: {} } }] }))
    const { code, output } = await shell('torus-lab levels --program "python3 node.py" --levels large.jsonc', folder)
      .ended
    expect(output).toMatch(/Needs review\.\nLevel 1: \d+ of \d+ lookups .* without a message to another node/)
    expect(output).toContain('got a list of all 12 nodes')
    expect(code).toBe(0)
  })

  test.each([
    [
      'reports',
      ', keys=len(node.store)',
      /^Each of the 8 nodes reports that it stores all or nearly all of the 4 keys/
    ],
    ['hides', '', /^4 of 4 written values reached all 8 nodes/]
  ])('a node that stores every key everywhere, and %s its count, is marked', async (name, count, evidence) => {
    const folder = variant(
      name,
      ['    await hand_over()\n', ''],
      [', keys=len(node.store)', count],
      ['"put", key=body["key"]', '"put", first=owner, key=body["key"]'],
      [
        '"value": body["value"]}\n',
        '"value": body["value"]}\n    if node.successors[0] != body["first"]:\n        await call(node.successors[0], "put", **body)\n'
      ]
    )
    const scenario = readScenario(level({ nodes: 8, keys: 4, steps: [{ expect: { writes: 'kept' } }] }))
    const { result } = await playLevel({ command: 'python3 node.py', folder, stepMs: null }, { level: 1, scenario })
    expect(result).toMatchObject({ outcome: 'passed', review: [expect.stringMatching(evidence)] })
  })

  test('a node that queues its lookups is not marked', async () => {
    const queue = `async def queued_lookup(src, body):
    queue.append((src, body))
    if len(queue) == 1:
        while queue:
            src, body = queue[0]
            send(src, "lookup_ok", in_reply_to=body["msg_id"], owner=await find_owner(body["id"]))
            queue.pop(0)


queue = []


def main():
`
    const folder = variant(
      'queue',
      ['def main():\n', queue],
      [
        '        elif body["type"] in HANDLERS:',
        '        elif src == "client":\n            resume(queued_lookup(src, body))\n        elif body["type"] in HANDLERS:'
      ]
    )
    const { failure, review } = await play(folder, 4)
    expect([failure?.text, review]).toEqual([undefined, undefined])
  })

  test('`grade` marks nodes that share their keys in files, keeps their score, and marks no right program', async () => {
    variant('class/right')
    variant(
      'class/files',
      [
        'node.store[body["key"]] = {"id": body["id"], "value": body["value"]}',
        'open(body["id"], "w").write(body["value"])'
      ],
      ['"get", key=body["key"]', '"get", key=body["id"]'],
      ['def get(src, body):\n', 'def get(src, body):\n    return {"value": open(body["key"]).read()}\n']
    )
    const steps = [{ add: ['a000'], expect: { ring: 'ideal' } }, { expect: { writes: 'kept' } }]
    folderWith('.', 'join.jsonc', level({ nodes: ['c000'], keys: 5, steps }))
    await shell('torus-lab grade class/* --program "python3 node.py" --no-isolate --out grades --levels join.jsonc')
      .ended
    const read = (file: string): string => readFileSync(join(scratch, 'grades', file), 'utf8')
    const evidence = 'which no message could have supplied'
    expect(parse(read('grades.csv'), { columns: true, bom: true })).toMatchObject([
      { submission: 'files', score: '10', status: 'needs review', remarks: expect.stringContaining(evidence) },
      { submission: 'right', score: '10', status: 'graded', remarks: '' }
    ])
    expect(read('index.html')).toContain('Needs review')
    expect(read('files/index.html')).toContain(evidence)
  })
})
