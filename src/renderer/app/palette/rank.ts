import type { Command } from '../../actions/commands/command'

/**
 * The entries whose text or keywords contain every word of the query. Matches at the start of the text or of
 * a word come first; ties keep their order. Articles and the like need not match, and a plural matches its singular.
 */
export function rank<T>(
  entries: readonly T[],
  query: string,
  textOf: (entry: T) => string,
  keywordsOf: (entry: T) => string | undefined = () => undefined
): T[] {
  const words = query.trim().toLowerCase().split(/\s+/).filter(Boolean)
  if (words.length === 0) return [...entries]
  return entries
    .map((entry, index) => ({ entry, index, score: scoreOf(textOf(entry), keywordsOf(entry) ?? '', words) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score || a.index - b.index)
    .map(({ entry }) => entry)
}

const SCORES = { prefix: 4, wordStart: 3, keyword: 2, inside: 1 }

/** Words that users type around the ones that matter. */
const FILLERS = new Set('a an the my this to of for from in on off as show open view toggle turn'.split(' '))

function scoreOf(text: string, keywords: string, words: readonly string[]): number {
  const score = (word: string): number => wordScore(text.toLowerCase(), keywords.toLowerCase(), word)
  const scores = words.map((word) => score(word) || (/^.{3,}s$/.test(word) ? score(word.slice(0, -1)) / 2 : 0))
  const isMatch = words.every((word, i) => scores[i] !== 0 || FILLERS.has(word))
  return isMatch ? scores.reduce((sum, one) => sum + one) : 0
}

function wordScore(text: string, keywords: string, word: string): number {
  if (text.startsWith(word)) return SCORES.prefix
  if (text.includes(` ${word}`)) return SCORES.wordStart
  if (` ${keywords}`.includes(` ${word}`)) return SCORES.keyword
  return text.includes(word) ? SCORES.inside : 0
}

/** The commands that match the query, best first. */
export const findCommands = (commands: readonly Command[], query: string): Command[] =>
  rank(
    commands,
    query,
    ({ title, group }) => `${title} ${group}`,
    ({ keywords }) => keywords
  )
