/** Runs the commands of the tutorial, and compares the output with what the page shows. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { lacks, reference, ROOT, scratch, shapeOf, shell } from './testing'
import { MISTAKES, writeMistake } from './wrong/mistakes'

const PAGE = readFileSync(join(ROOT, 'docs/learn/build-your-own-chord.md'), 'utf8')
const blocks = (language: string): string[] =>
  [...PAGE.matchAll(new RegExp(`^\`\`\`${language}\\n([^]*?)\\n\`\`\`$`, 'gm'))].map(([, text = '']) => text)
const [starter = '', cd = '', watch = '', ...checks] = blocks('sh').flatMap((block) => block.split('\n'))
const folder = join(scratch, cd.replace('cd ', ''))

const shown = (start: string): string => shapeOf(blocks('text').find((block) => block.startsWith(start))!)

const TYPICAL = ['never-notifies', 'no-hand-over', 'fingers-unused', 'dead-predecessor-kept']

describe.skipIf(lacks('python3'))('the tutorial', () => {
  test('writes the starter, which fails level 1', async () => {
    expect(await shell(starter).ended).toMatchObject({ code: 0 })
    expect(checks.filter((check) => /--level \d/.test(check))).toHaveLength(5)
    const { code, output } = await shell(checks[0]!, folder).ended
    expect(shapeOf(output)).toContain(shown('Level 1 failed'))
    expect(code).toBe(1)
  })

  test('plays the levels again on a save, and a finished program passes', async () => {
    writeFileSync(join(folder, 'node.py'), 'def unfinished(')
    const { child, output, ended } = shell(watch, folder)
    await expect.poll(output).toMatch(/SyntaxError[^]*Waiting for a change/)
    // One rename is one save, whereas a write truncates the file first.
    writeFileSync(join(folder, 'next'), reference('recursive.py'))
    renameSync(join(folder, 'next'), join(folder, 'node.py'))
    await expect.poll(output, { timeout: 500_000 }).toMatch(/node\.py was saved[^]*Waiting for a change/)
    child.kill('SIGINT')
    expect(await ended).toMatchObject({ code: 0 })
    // Whether a textbook node passes a bonus level depends on the timing.
    const required = (text: string): string => text.replaceAll(/^.*\(bonus\).*\n/gm, '')
    expect(required(shapeOf(output()))).toContain(required(shown('passed ')))
    expect(output()).not.toContain('two different runs')
  }, 600_000)

  test.each([2, 3, 4, 5])('shows what the lab says about a typical mistake in level %i', async (level) => {
    writeMistake(
      MISTAKES.find(({ name }) => name === TYPICAL[level - 2])!,
      folder
    )
    const { code, output } = await shell(checks[level - 1]!, folder).ended
    expect(shapeOf(output)).toContain(shown(`Level ${level} failed`))
    expect(code).toBe(1)
  })
})
