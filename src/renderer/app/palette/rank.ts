/**
 * The entries whose text or keywords contain every word of the query. Matches at the start of the text or of
 * a word come first; ties keep their order.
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

function scoreOf(text: string, keywords: string, words: readonly string[]): number {
  const scores = words.map((word) => wordScore(text.toLowerCase(), keywords.toLowerCase(), word))
  return scores.includes(0) ? 0 : scores.reduce((sum, score) => sum + score)
}

function wordScore(text: string, keywords: string, word: string): number {
  if (text.startsWith(word)) return SCORES.prefix
  if (text.includes(` ${word}`)) return SCORES.wordStart
  if (` ${keywords}`.includes(` ${word}`)) return SCORES.keyword
  return text.includes(word) ? SCORES.inside : 0
}
