/**
 * Edits marked lines and their neighbours key by key, and compares the editor's text with a plain model after each key.
 * The browser itself inserts typed text, so a pasted program never finds what goes wrong there.
 */
import { expect } from '@playwright/test'
import { SimRandom } from '../../src/main/sim/random'
import { TEST_DEADLINE_MS } from '../../src/main/util/test/deadline'
import { replaceCode } from './editor'

type Key = 'ArrowDown' | 'ArrowRight' | 'Backspace' | 'Control' | 'Delete' | 'End' | 'Enter' | 'Home' | 'z'

/** What the pages of Playwright and Puppeteer have in common. */
interface TypingPage {
  keyboard: Record<'down' | 'press' | 'up', (key: Key) => Promise<void>> & { type(text: string): Promise<void> }
  focus(selector: string): Promise<void>
  evaluate(script: string): Promise<unknown>
}

interface Model {
  readonly text: string
  readonly cursor: number
}

/** Python 3.9 rejects the nested quotes, so this line is yellow. */
const WARNED = 'b=f"{a["k"]}"'
const FAULTY = 'd=me'

/** The lines have no indentation, which the editor would adjust. The last two programs end with a marked line. */
const PROGRAMS = [
  ['a={"k":1}', WARNED, 'c=3', FAULTY, '', 'e=5'],
  ['a={"k":1}', WARNED, FAULTY],
  ['a={"k":1}', FAULTY, WARNED, '']
]

const READ_EDITOR = `({
  saved: JSON.parse(localStorage.getItem('torus-lab.code')).source,
  shown: [...document.querySelectorAll('.cm-line')].map((line) => line.textContent).join('\\n'),
  marked: ['.line-warning', '.line-fault'].map((name) => document.querySelector(name)?.textContent),
  notes: document.querySelectorAll('.warning-note, .fault-note').length
})`

function afterKey({ text, cursor }: Model, key: string): Model {
  const replace = (from: number, to: number, insert: string): Model => ({
    text: text.slice(0, from) + insert + text.slice(to),
    cursor: from + insert.length
  })
  if (key === 'Backspace') return replace(Math.max(0, cursor - 1), cursor, '')
  if (key === 'Delete') return replace(cursor, cursor + 1, '')
  return replace(cursor, cursor, key === 'Enter' ? '\n' : key)
}

/** Typing and deleting in a random order. `Enter` is left out inside a line, where the editor may indent. */
function drawKeys(random: SimRandom, isInsideLine: boolean): string[] {
  const runs = [
    ['x', 'y'],
    ['Backspace', 'Backspace', 'q'],
    ['Delete', '7']
  ]
  const shuffled = [0, 1, 2].flatMap(() => runs.splice(random.int(runs.length), 1).flat())
  return !isInsideLine && random.int(3) === 0 ? ['Enter', ...shuffled] : shuffled
}

/** Runs the check on an open editor. `FUZZ_SEED` draws other keys. */
export async function typeAroundMarks(page: TypingPage): Promise<void> {
  const { keyboard } = page
  const random = new SimRandom(process.env['FUZZ_SEED'] ?? '1')
  const read = async () => (await page.evaluate(READ_EDITOR)) as { saved: string; shown: string }
  const expectEditor = (wanted: Record<string, unknown>, message: string): Promise<void> =>
    expect.poll(read, { message, timeout: TEST_DEADLINE_MS, intervals: [10, 100] }).toMatchObject(wanted)
  const withControl = async (key: Key): Promise<void> => {
    await keyboard.down('Control')
    await keyboard.press(key)
    await keyboard.up('Control')
  }

  /** An edit can remove a mark for good, so each place starts with a new run. */
  async function runAfresh(source: string): Promise<void> {
    await page.evaluate(`(${replaceCode})(document.querySelector('.cm-content'), ${JSON.stringify(source)})`)
    await page.focus('.cm-content')
    await withControl('Enter')
    await expectEditor({ saved: source, marked: [WARNED, FAULTY], notes: 2 }, 'both lines are marked')
  }

  async function editAt(lines: readonly string[], line: number, column: number): Promise<void> {
    const source = lines.join('\n')
    const length = lines[line]?.length ?? 0
    await runAfresh(source)
    await withControl('Home')
    for (let i = 0; i < line; i++) await keyboard.press('ArrowDown')
    if (column === length) await keyboard.press('End')
    else for (let i = 0; i < column; i++) await keyboard.press('ArrowRight')

    const keys = drawKeys(random, column > 0 && column < length)
    const place = `line ${line + 1}, column ${column}, keys ${keys.join(' ')}`
    let model: Model = { text: source, cursor: [...lines.slice(0, line), ''].join('\n').length + column }
    const earlier = []
    for (const key of keys) {
      earlier.push(model.text)
      model = afterKey(model, key)
      await (key.length === 1 ? keyboard.type(key) : keyboard.press(key as Key))
      await expectEditor({ saved: model.text, shown: model.text }, `${place}: after ${key}`)
    }

    // The editor groups keys by their timing, so one undo may return to any earlier text.
    for (let { text } = model; text !== source;) {
      await withControl('z')
      text = (await read()).saved
      expect(earlier, `${place}: after an undo`).toContain(text)
      earlier.length = earlier.lastIndexOf(text)
      await expectEditor({ shown: text }, `${place}: after an undo`)
    }
  }

  for (const lines of PROGRAMS)
    for (const [line, { length }] of lines.entries())
      for (const column of new Set([0, length >> 1, length])) await editAt(lines, line, column)
}
