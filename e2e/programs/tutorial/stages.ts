/** The node of a student who has typed the tutorial up to a level. Each stage undoes one level of the next. */
import { applyEdits, type Edit } from '../wrong/mistakes'
import { blocks, PLAIN_PYTHON } from './node'

/** The `tick` of levels 2 to 4 is translated from the page line by line, so the stages cannot correct a mistake in it. */
const TICK_LINES: Record<string, string[]> = {
  'if I have no successor: join, and stop': ['if not node.successors:', '    return await join()'],
  'x = the predecessor in successor.neighbors()': ['x = (await call(node.successors[0], "neighbors"))["predecessor"]'],
  'if x is known and x in (me, successor): successor = x': [
    'if x is not None and between(x, node.id, node.successors[0]):',
    '    node.successors[0] = x'
  ],
  'successors = [successor]': ['node.successors = [node.successors[0]]'],
  'send notify to successor': ['send(node.successors[0], "notify")']
}

function firstTick(): string {
  const [, body = ''] = /^tick:\n((?: {4}.+\n)+)/m.exec(blocks('text').join('\n')) ?? []
  const lines = body.trim().split(/\n +/)
  const unknown = lines.find((line) => !(line in TICK_LINES))
  if (unknown !== undefined) throw new Error(`pseudocode has no translation: ${unknown}`)
  return lines.flatMap((line) => TICK_LINES[line]!.map((code) => `    ${code}\n`)).join('')
}

/** Replaces the text from `start` up to, but not including, `end`. */
function replacing(start: string, end: string, replacement = ''): Edit {
  const from = PLAIN_PYTHON.indexOf(start)
  return [PLAIN_PYTHON.slice(from, PLAIN_PYTHON.indexOf(end, from)), replacement]
}

const UNDO: [level: number, edits: Edit[]][] = [
  [
    5,
    [
      replacing('    if not node.successors:\n        await join()', '    i = node.next_finger', firstTick()),
      replacing(
        '    try:\n        return',
        '\n\ndef closest',
        '    return (await call(peer, "lookup", id=id))["owner"]\n'
      ),
      replacing('async def ping', 'async def write')
    ]
  ],
  [
    4,
    [
      replacing('    i = node.next_finger', '\n\n@handler'),
      replacing('def closest_preceding', 'async def start'),
      ['peer = closest_preceding(id)', 'peer = node.successors[0]']
    ]
  ],
  [
    3,
    [
      replacing('    moving = ', '\n\n@handler'),
      replacing('async def write', 'async def put'),
      replacing('@handler\nasync def take', '# Plumbing'),
      ['async def put', 'async def write'],
      ['async def get', 'async def read']
    ]
  ]
]

/** The text of node.py after a level from 2 to 5. */
export function stage(level: number): string {
  const edits = UNDO.flatMap(([later, undo]) => (later > level ? undo : []))
  return applyEdits(`stage ${level}`, PLAIN_PYTHON, edits)
}
