/** Puts a beginner's mistake into a starter, and decides whether a verdict leads to it. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { applyEdits } from '../wrong/mistakes'
import { type BeginnerMistake, FIRST_HANDLERS } from './mistakes'

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8')

export const STARTER = read('../../../resources/starters/node.py')
/** The starter of releases 0.3.0 to 0.5.0, which students' saved programs contain. */
export const RELEASED_STARTER = read('../../released/0.3.0/starters/node.py.txt')
const TUTORIAL_HANDLERS = read('../tutorial/handlers.py')

export function programOf(
  { name, level, edits }: Pick<BeginnerMistake, 'name' | 'level' | 'edits'>,
  starter = STARTER
): string {
  const handlers = applyEdits(name, level === 1 ? FIRST_HANDLERS : TUTORIAL_HANDLERS, edits)
  return starter.replace(/^async def start[^]*(?=^# Plumbing)/m, () => `${handlers}\n\n`)
}

/** The function that holds a line, or `plumbing`. */
export function functionAt(source: string, line: number): string | undefined {
  const before = source.split('\n').slice(0, line).join('\n')
  return before.includes('# Plumbing') ? 'plumbing' : [...before.matchAll(/^(?:async )?def (\w+)/gm)].at(-1)?.[1]
}

/** Whether the marked function is the one to change, or the words name it. */
export const leadsTo = ({ culprit }: BeginnerMistake, marked: string | undefined, words: string): boolean =>
  culprit.split('|').some((name) => name === marked || words.includes(`\`${name}\``))
