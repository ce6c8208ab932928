/** Correct programs pass the levels. tutorial/ plays further designs. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from 'vitest'
import { folderWith, IS_NIGHTLY, lacks, play, reference, scratch, SEEDS, shell } from './testing'
import { PLAIN_JAVASCRIPT, PLAIN_PYTHON } from './tutorial/node'
import { writeMistake } from './wrong/mistakes'

const LANGUAGES = [
  { language: 'python', extension: 'py', command: 'python3 node.py', isSkipped: lacks('python3') },
  { language: 'javascript', extension: 'mjs', command: 'node node.mjs', isSkipped: false },
  { language: 'go', extension: 'go', command: './node', isSkipped: lacks('go') }
]
/** The plainest transcriptions of the tutorial. tutorial.test.ts plays the first on one seed. */
const PLAIN: Record<string, string> = { 'plain.py': PLAIN_PYTHON, 'plain.mjs': PLAIN_JAVASCRIPT }
const QUICK = ['plain.mjs', 'iterative.go']

describe.each(LANGUAGES)('$language', ({ language, extension, command, isSkipped }) => {
  const compile = (cwd: string): void => {
    if (language === 'go') execFileSync('go', ['build', '-o', 'node', 'node.go'], { cwd })
  }

  test.skipIf(isSkipped)(
    'the starter runs, and its level 1 failure explains that it must create the ring',
    async () => {
      expect(await shell(`torus-lab starter ${language} ${language}`).ended).toMatchObject({ code: 0 })
      compile(join(scratch, language))
      const { failure } = await play(join(scratch, language), 1, { command })
      expect(failure?.text).toContain('It has no contact, so it must create the ring.')
    }
  )

  for (const file of [`iterative.${extension}`, `recursive.${extension}`, `plain.${extension}`]) {
    if (file === 'plain.go') continue
    if (!IS_NIGHTLY && !QUICK.includes(file)) continue
    describe.skipIf(isSkipped)(`the reference ${file}`, () => {
      beforeAll(() => compile(folderWith(file, `node.${extension}`, PLAIN[file] ?? reference(file))))

      test.each(SEEDS)('passes levels 1 to 5 with seed %i', async (seed) => {
        for (const level of [1, 2, 3, 4, 5]) {
          const { failure, review } = await play(join(scratch, file), level, { command, seed })
          expect(failure?.text, `level ${level}`).toBeUndefined()
          expect(review, `level ${level}`).toBeUndefined()
        }
      })
    })
  }
})

const CHECK_OWNER = `    if node.owned_from is None or not up_to(body["id"], node.owned_from, node.id):
        raise RpcError(UNAVAILABLE)
`
/** Edits that make a node serve only the interval that it was handed. */
const OWNERSHIP: [string, string][] = [
  ['    next_finger = 0\n', '    next_finger = 0\n    owned_from = None\n'],
  ['    if node.contact is None:\n', '    if node.contact is None:\n        node.owned_from = node.id\n'],
  ['"get", key=body["key"]', '"get", key=body["key"], id=body["id"]'],
  ['def put(src, body):\n', `def put(src, body):\n${CHECK_OWNER}`],
  ['def get(src, body):\n', `def get(src, body):\n${CHECK_OWNER}`],
  [
    '    if moving:\n        await call(node.predecessor, "take", entries=moving)',
    `    if node.owned_from and between(node.predecessor, node.owned_from, node.id):
        first, node.owned_from = node.owned_from, node.predecessor
        await call(node.predecessor, "take", entries=moving, owned_from=first)`
  ],
  [
    '**node.store}\n',
    '**node.store}\n    node.owned_from = body["owned_from"]\n    if node.predecessor:\n        await hand_over()\n'
  ]
]

test.skipIf(lacks('python3')).each([6, 7])('a node with an ownership check passes bonus level %i', async (level) => {
  const folder = join(scratch, 'ownership')
  writeMistake({ name: 'ownership', base: 'iterative', edits: OWNERSHIP }, folder)
  for (const seed of SEEDS.slice(0, 10)) expect((await play(folder, level, { seed })).failure?.text).toBeUndefined()
})
