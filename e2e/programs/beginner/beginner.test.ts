/** A beginner's mistake gets a verdict that leads to the student's own code, and a hint that is true. */
import { describe, expect, test } from 'vitest'
import { faultOf } from '../../../src/renderer/features/editor/source-lines'
import type { LevelFailure } from '../../../src/shared/programs/level-result'
import { firstFailure, folderWith, IS_NIGHTLY, lacks } from '../testing'
import type { Edit } from '../wrong/mistakes'
import { BEGINNER_MISTAKES, type BeginnerMistake } from './mistakes'
import { functionAt, leadsTo, programOf, RELEASED_STARTER, STARTER } from './programs'

/** Only these mistakes need a limit on real time. */
const HANGS = ['loops without end', 'sleeps between rounds']

async function failureOf(name: string, source: string, level: number): Promise<LevelFailure | null | undefined> {
  const stepMs = HANGS.includes(name) ? 1000 : null
  return (await firstFailure(folderWith(name, 'node.py', source), [1, level], { stepMs }))?.failure
}

/** The words of the verdict, and the function in which the editor marks a line. */
async function verdictOf(mistake: BeginnerMistake, starter: string): Promise<{ words: string; marked?: string }> {
  const source = programOf(mistake, starter)
  const failure = await failureOf(mistake.name, source, mistake.level)
  const fault = failure == null ? null : faultOf(failure, source)
  const marked = fault === null ? undefined : functionAt(source, fault.line)
  return { words: `${failure?.text} ${failure?.hint}`, ...(marked === undefined ? {} : { marked }) }
}

const printing = (starter: string): string =>
  programOf({ name: 'print', level: 1, edits: [['    pass\n', '    print("here")\n\n\nprint("loaded")\n']] }, starter)

test('the table has forty different mistakes', () => {
  expect(new Set(BEGINNER_MISTAKES.map((mistake) => programOf(mistake))).size).toBe(40)
})

describe.skipIf(lacks('python3'))('the Python starter', () => {
  test.each(BEGINNER_MISTAKES)('$name: the verdict leads to $culprit', async (mistake) => {
    const { words, marked } = await verdictOf(mistake, STARTER)
    expect(words).toMatch(mistake.message)
    expect(words).not.toMatch(/asyncio|keep reading stdin/)
    expect(marked).not.toBe('plumbing')
    expect(leadsTo(mistake, marked, words), words).toBe(true)
  })

  test.each<[string, number, Edit, RegExp]>([
    [
      'names one successor',
      2,
      ['node.successors = [node.id]', 'node.successor = node.id'],
      /never sets `node.successors`/
    ],
    ['assigns a local variable', 1, ['node.successors =', 'successors ='], /must create the ring/],
    ['empties the fingers', 2, ['def start():\n', 'def start():\n    node.fingers = []\n'], /leaves `node.fingers`/],
    ['removes the store', 1, ['def start():\n', 'def start():\n    node.store = None\n'], /leaves `node.store`/]
  ])('a start that %s is marked, and not the line that fails later', async (name, level, edit, message) => {
    const verdict = await verdictOf({ name, level, culprit: 'start', message, edits: [edit] }, STARTER)
    expect(verdict).toEqual({ marked: 'start', words: expect.stringMatching(message) })
  })

  test('a store that has no size gets a hint, although the error is in the plumbing', async () => {
    const edits: Edit[] = [['def start():\n', 'def start():\n    node.store = dict\n']]
    const failure = await failureOf('sizeless', programOf({ name: 'sizeless', level: 1, edits }), 1)
    expect(failure?.hint).toContain('`node.store` must stay a dictionary')
  })

  test('a program that prints passes', async () => {
    expect(await failureOf('prints', printing(STARTER), 1)).toBeUndefined()
  })
})

describe.skipIf(lacks('python3'))('the Python starter of earlier releases', () => {
  test('a call without await: the verdict leads to the culprit', async () => {
    const mistake = BEGINNER_MISTAKES.find(({ name }) => name === 'a call without await')!
    const { words, marked } = await verdictOf(mistake, RELEASED_STARTER)
    expect(words).toMatch(mistake.message)
    expect(marked).not.toBe('plumbing')
    expect(leadsTo(mistake, marked, words), words).toBe(true)
  })

  test.runIf(IS_NIGHTLY).each(BEGINNER_MISTAKES)('$name: the plumbing is not marked', async (mistake) => {
    expect((await verdictOf(mistake, RELEASED_STARTER)).marked).not.toBe('plumbing')
  })

  test('a program that prints still fails, and the hint names print and log', async () => {
    expect((await failureOf('printed', printing(RELEASED_STARTER), 1))?.hint).toMatch(/`print`.*`log\(/)
  })

  test('a missing await that does no harm still passes', async () => {
    const edits = [['    pass\n', '    call(node.id, "tick")\n']] satisfies BeginnerMistake['edits']
    const source = programOf({ name: 'harmless', level: 1, edits }, RELEASED_STARTER)
    expect(await failureOf('harmless', source, 1)).toBeUndefined()
  })
})
