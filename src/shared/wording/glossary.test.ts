import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { GLOSSARY, GLOSSARY_SECTIONS, type GlossaryEntry, splitAtTerms, termsIn } from './glossary'

test('every term is explained in one sentence', () => {
  for (const { meaning } of Object.values(GLOSSARY)) expect(meaning).toMatch(/^[A-Z][^.]{10,125}\.$/)
})

test('the first mention of each term is marked, and no text is lost', () => {
  const text = 'Its successor list names its Successor; the successor owns (4f2a, 91c0] and finger 2¹⁵⁹: L0 holds.'
  const parts = splitAtTerms(text)
  expect(parts.map((part) => part.text).join('')).toBe(text)
  expect(parts.filter((part) => part.term !== undefined)).toEqual([
    { text: 'successor list', term: 'successor list' },
    { text: 'Successor', term: 'successor' },
    { text: '(4f2a, 91c0]', term: '(a, b]' },
    { text: 'finger', term: 'finger' },
    { text: '2¹⁵⁹', term: '2ⁱ' },
    { text: 'L0', term: 'L0' }
  ])
  expect(splitAtTerms('a quorum', ['quorum'])).toEqual([{ text: 'a quorum' }])
})

test('ids, key names and parts of longer words are not terms', () => {
  expect(termsIn('d1 shops, determined to get user:hash, finger-3, "owner" and config/leader')).toEqual([])
  expect(termsIn('Linearizable: a quorum elects the leader of term 2.')).toEqual([
    'linearizable',
    'quorum',
    'leader',
    'term'
  ])
})

const row = ([name, { meaning, page }]: [string, GlossaryEntry]): string =>
  `| **${name}** | ${meaning}${page === undefined ? '' : ` [More](${page})`} |\n`

// `npx vitest run src/shared/wording/glossary -u` rewrites the page.
test('docs/reference/glossary.md lists the glossary', async () => {
  const path = fileURLToPath(new URL('../../../docs/reference/glossary.md', import.meta.url))
  const tables = Object.entries(GLOSSARY_SECTIONS).map(
    ([title, terms]) => `## ${title}\n\n| Term | Meaning |\n|---|---|\n${Object.entries(terms).map(row).join('')}`
  )
  const intro =
    '# Glossary\n\nIn the window, point at a term with a dotted underline, or focus it, to read its entry. ' +
    '[Stability](stability.md#older-words-in-released-names) explains the older words in the names of fields and flags.\n\n'
  await expect(intro + tables.join('\n')).toMatchFileSnapshot(path)
})
