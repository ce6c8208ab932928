/** The node that a student has after following the tutorial. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { folderWith, ROOT } from '../testing'
import { applyEdits, type Edit } from '../wrong/mistakes'

export const HANDLERS_FILE = join(import.meta.dirname, 'handlers.py')
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8')
const HANDLERS = read(HANDLERS_FILE)
const STARTER = read(ROOT, 'resources/starters/node.py')
const PAGE = read(ROOT, 'docs/learn/build-your-own-chord.md')

/** The page's code blocks in a language. */
export const blocks = (language: string): string[] =>
  [...PAGE.matchAll(new RegExp(`^\`\`\`${language}\\n([^]*?)\\n\`\`\`$`, 'gm'))].map(([, text = '']) => text)

/** The starter, with these handlers in place of its own. */
export const inStarter = (handlers = HANDLERS): string =>
  STARTER.replace(/^async def start[^]*(?=^# Plumbing)/m, () => `${handlers}\n\n`)

/** The plainest transcriptions of levels 1 to 5, in their starters. */
export const PLAIN_PYTHON = inStarter(read(import.meta.dirname, 'plain.py'))
export const PLAIN_JAVASCRIPT = read(ROOT, 'resources/starters/node.mjs').replace(
  /^async function start[^]*(?=^\/\/ Plumbing)/m,
  () => `${read(import.meta.dirname, 'plain.mjs.txt')}\n`
)

/** Writes the tutorial's node with these edits, and returns its folder. */
export const tutorialNode = (name: string, ...edits: Edit[]): string =>
  folderWith(name, 'node.py', applyEdits(name, inStarter(), edits))

/** Edits that give the node of the tutorial of 0.4.0, which copies keys to itself and then restores their old values. */
export const RELEASED: Edit[] = [
  [
    `    reply = await call(successor, "neighbors")
    if not node.successors:
        node.successors = ([successor] + reply["successors"])[: node.list_length]`,
    '    node.successors = [successor]'
  ],
  ['if node.predecessor == predecessor:', 'if True:'],
  ['body["entries"])\n    node.copies = {}', 'body["entries"])'],
  ['if successor != node.id:', 'if True:'],
  ['node.store.setdefault(key, entry)', 'node.store[key] = entry']
]
