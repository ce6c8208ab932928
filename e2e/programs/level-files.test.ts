/** A copy of a level's file checks what the built-in level checks. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import {
  copyRemarks,
  needsRequired,
  numbered,
  OPTIONAL_NAMES,
  playLevel,
  shippedLevels,
  withOptional
} from '../../src/main/programs/levels'
import { readScenario } from '../../src/main/scenario/read'
import { lacks, ROOT, shell } from './testing'
import { MISTAKES } from './tutorial/mistakes'
import { tutorialNode } from './tutorial/node'

const read = (file: string) => readScenario(readFileSync(join(ROOT, file), 'utf8'))
const CURRENT = 'resources/levels/1-one-node.jsonc'
const RELEASED = 'e2e/released/0.5.0/levels/1-one-node.jsonc'

test('each built-in level names rules of its own', () => {
  const rules = withOptional(shippedLevels(), OPTIONAL_NAMES).map(({ scenario }) => scenario.rules)
  expect(new Set(rules.filter(Boolean)).size).toBe(10)
  expect(rules.slice(7)).toEqual(OPTIONAL_NAMES)
})

test('a copy of a bonus level needs the required levels, unless it is from an earlier release', () => {
  const folders = ['resources/levels', 'e2e/released/0.5.0/levels']
  const levels = numbered(folders.map((folder) => read(`${folder}/6-lost-messages.jsonc`)))
  expect(levels.map(needsRequired)).toEqual([true, false])
})

test('only a copy without `rules` gets a remark, even if it was renamed', () => {
  const own = readScenario('{ "name": "One node", "nodes": 3, "steps": [{ "generate": 1 }] }')
  const renamed = { ...read(RELEASED), name: 'Part A', about: 'Store keys.', points: 3 }
  expect(copyRemarks(numbered([read(CURRENT), own, renamed]))).toEqual([
    expect.stringMatching(/^Level 3 looks like a copy of the built-in level "One node".* add "rules": "one-node"/)
  ])
})

describe.skipIf(lacks('python3'))('a node that trims its values', () => {
  const write = () => tutorialNode('trims', ...MISTAKES.find(({ name }) => name === 'trims its values')!.edits)

  test('fails a copy of level 1 with other points and settings', async () => {
    const scenario = { ...read(CURRENT), points: 3, settings: { bits: 8 } }
    const program = { command: 'python3 node.py', folder: write(), stepMs: null }
    const { result } = await playLevel(program, { level: 1, scenario })
    expect(result.failure?.text).toContain('although " padded " was written')
  })

  test('still passes the file of an earlier release, with a remark', async () => {
    const command = `torus-lab levels --program "python3 node.py" --levels "${join(ROOT, RELEASED)}"`
    expect(await shell(command, write()).ended).toEqual({
      code: 0,
      output: expect.stringContaining('looks like a copy')
    })
  })
})
