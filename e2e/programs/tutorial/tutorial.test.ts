/** Runs the commands of the tutorial on the node that it builds, and compares the output with what the page shows. */
import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { folderWith, lacks, scratch, shell } from '../testing'
import type { Edit } from '../wrong/mistakes'
import { blocks, PLAIN_PYTHON, tutorialNode } from './node'

const [starter = '', cd = '', watch = '', ...checks] = blocks('sh').flatMap((block) => block.split('\n'))
const folder = join(scratch, cd.replace('cd ', ''))

/** Expects the output to hold the page's block that starts so. Only times may differ, and a line "…" stands for others. */
function expectShown(output: string, start: string): void {
  const timeless = (text: string): string => text.replaceAll(/, [\d.…]+ m?s$/gm, '')
  const block = blocks('text').find((text) => text.startsWith(start))!
  for (const part of timeless(block).split('\n…\n')) expect(timeless(output)).toContain(`${part}\n`)
}

/** The calls that each level adds to the node. */
const ADDED: [level: number, call: string][] = [
  [3, '    await hand_over()\n'],
  [4, '    await fix_finger()\n'],
  [5, '    await check_predecessor()\n'],
  [10, '    replicate()\n']
]
const upTo = (level: number): Edit[] => ADDED.filter(([from]) => from > level).map(([, call]) => [call, ''])

const TYPICAL: [level: number, mistake: Edit][] = [
  [2, ['    send(node.successors[0], "notify")\n', '']],
  [3, ['    await hand_over()\n', '']],
  [4, ['peer = closest_preceding(id)', 'peer = node.successors[0]']],
  [5, ['    await check_predecessor()\n', '']],
  [8, ['await call(node.predecessor, "successor_leaves", successors=node.successors)', 'pass']],
  [9, ['node.store.pop(key, None)\n', 'pass\n']],
  [
    10,
    [
      'entries=node.store)\n\n\n@handler\nasync def copy',
      'entries={**node.copies, **node.store})\n\n\n@handler\nasync def copy'
    ]
  ]
]

describe.skipIf(lacks('python3'))('the tutorial', () => {
  test('writes the starter, which fails level 1', async () => {
    expect(await shell(starter).ended).toMatchObject({ code: 0 })
    expect(checks.filter((check) => /--level \d/.test(check))).toHaveLength(5)
    const { code, output } = await shell(checks[0]!, folder).ended
    expectShown(output, 'FAILED  Level 1')
    expect(code).toBe(1)
  })

  test('watch mode reruns the levels when the file is saved, and the plainest transcription passes', async () => {
    writeFileSync(join(folder, 'node.py'), 'def unfinished(')
    const { child, output, ended } = shell(watch, folder)
    await expect.poll(output).toMatch(/SyntaxError[^]*Waiting for a change/)
    // One rename is one save, whereas a write truncates the file first.
    renameSync(join(folderWith('finished', 'node.py', PLAIN_PYTHON), 'node.py'), join(folder, 'node.py'))
    await expect.poll(output, { timeout: 500_000 }).toMatch(/node\.py was saved[^]*Waiting for a change/)
    child.kill('SIGINT')
    expect(await ended).toMatchObject({ code: 0 })
    expectShown(output(), 'passed ')
    expect(output()).not.toContain('two different runs')
  }, 600_000)

  test.each(TYPICAL)('quotes the lab’s actual output for a typical mistake in level %i', async (level, mistake) => {
    const optional = `--level ${['leave', 'delete', 'replicas'][level - 8]}`
    const check = level < 8 ? checks[level - 1]! : checks[5]!.replace('--level leave', optional)
    const { code, output } = await shell(check, tutorialNode('typical', ...upTo(level), mistake)).ended
    expectShown(output, `Level ${level} failed`)
    expect(code).toBe(1)
  })
})
