/** The optional levels: a solution passes each, and wrong ones fail with their cause. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { playLevel, withOptional } from '../../../src/main/programs/levels'
import { IS_NIGHTLY, lacks, play, ROOT, scratch, SEEDS, shapeOf } from '../testing'
import { type Mistake, writeMistake } from '../wrong/mistakes'
import { DELETE, LEAVE, type OptionalName, REPLICAS, WRONG_SOLUTIONS } from './solutions'

const ALL = [...LEAVE, ...DELETE, ...REPLICAS]
const BASES: Mistake['base'][] = IS_NIGHTLY ? ['recursive', 'iterative'] : ['recursive']
const TUTORIAL = readFileSync(join(ROOT, 'docs/learn/build-your-own-chord.md'), 'utf8')
/** The mistakes that the tutorial shows. */
const SAMPLE = ['does not tell its predecessor', 'hands over a copy again', 'copies its copies']

function write(name: string, edits: Mistake['edits'], base: Mistake['base'] = 'recursive'): string {
  const folder = join(scratch, name)
  writeMistake({ name, base, edits }, folder)
  return folder
}

async function playOptional(folder: string, name: OptionalName, seed?: number) {
  const [level] = withOptional([], [name])
  return (await playLevel({ command: 'python3 node.py', folder, stepMs: null }, level!, { seed })).result
}

describe.skipIf(lacks('python3'))('the optional levels', () => {
  describe.each(BASES)('the %s solution', (base) => {
    test.each(['leave', 'delete', 'replicas'] as const)('passes %s', async (name) => {
      const folder = write(`${base}-${name}`, ALL, base)
      for (const seed of SEEDS) {
        const { failure, review } = await playOptional(folder, name, seed)
        expect([failure?.text, review], `seed ${seed}`).toEqual([undefined, undefined])
      }
    })

    test.skipIf(!IS_NIGHTLY).each([1, 2, 3, 4, 5])('still passes level %i', async (level) => {
      for (const seed of SEEDS.slice(0, 10))
        expect((await play(write(base, ALL, base), level, { seed })).failure?.text).toBeUndefined()
    })
  })

  const played = WRONG_SOLUTIONS.filter(({ name }) => IS_NIGHTLY || SAMPLE.includes(name))
  test.each(played)('$level fails a node that $name', async ({ level, name, edits, text }) => {
    const found = (await playOptional(write(name, edits), level)).failure?.text ?? ''
    expect(found).toMatch(text)
    if (SAMPLE.includes(name)) expect(shapeOf(TUTORIAL)).toContain(shapeOf(`(seed 1). ${found}\n`))
  })
})
