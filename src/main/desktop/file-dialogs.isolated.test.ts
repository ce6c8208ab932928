import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { BrowserWindow, SaveDialogOptions, WebContents } from 'electron'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { releasedPath } from '../util/test/released'
import { chooseFile, chooseSavePath } from './file-dialogs'

let home: string
/** The user's next answers: paths typed in the save dialog, and buttons of the question. */
let typed: string[]
let buttons: string[]
let dialogs: SaveDialogOptions[]

vi.mock('electron', () => ({
  app: { getPath: (name: string) => join(home, name) },
  BrowserWindow: { fromWebContents: () => ({}) },
  dialog: {
    showOpenDialog: async (_window: unknown, options: SaveDialogOptions) => {
      dialogs.push(options)
      return { filePaths: typed.splice(0, 1).map((name) => join(home, name)) }
    },
    showSaveDialog: async (_window: unknown, options: SaveDialogOptions) => {
      dialogs.push(options)
      const name = typed.shift()
      return name === undefined ? { canceled: true, filePath: '' } : { canceled: false, filePath: join(home, name) }
    },
    showMessageBox: async (_window: unknown, question: { buttons: string[] }) => ({
      response: question.buttons.indexOf(buttons.shift() ?? 'Cancel')
    })
  }
}))

beforeEach(() => void (home = mkdtempSync(join(tmpdir(), 'torus-lab-save-'))))
afterEach(() => rmSync(home, { recursive: true }))

function save(suggested: string, names: string[], answers: string[] = []): Promise<string | null> {
  typed = names
  buttons = answers
  dialogs = []
  return chooseSavePath({} as BrowserWindow, suggested)
}

test.each([
  ['ring.torus.json', 'lecture 3', 'lecture 3.torus.json'],
  ['ring.torus.json', 'lecture 3.1', 'lecture 3.1.torus.json'],
  ['ring.torus.json', 'lecture 3.', 'lecture 3.torus.json'],
  ['ring.torus.json', 'lecture.torus', 'lecture.torus.json'],
  ['ring.torus.json', 'lecture.JSON', 'lecture.JSON'],
  ['ring.png', 'slide.txt', 'slide.txt.png'],
  ['node.py', 'mine', 'mine.py'],
  ['export', 'mine', 'mine']
])('%s, renamed to %j, is saved as %j', async (suggested, name, saved) => {
  expect(await save(suggested, [name])).toBe(join(home, saved))
})

test('the dialog filters by the last extension', async () => {
  expect(await save('ring.torus.json', [])).toBeNull()
  expect(dialogs).toMatchObject([{ filters: [{ name: 'JSON files', extensions: ['json'] }] }])
})

test('an added extension never replaces a file without asking', async () => {
  writeFileSync(join(home, 'old.png'), '')
  expect(await save('ring.png', ['old', 'new'], ['Cancel'])).toBe(join(home, 'new.png'))
  expect(await save('ring.png', ['old'], ['Replace'])).toBe(join(home, 'old.png'))
  // The system's dialog has asked about this name.
  expect(await save('ring.png', ['old.png'])).toBe(join(home, 'old.png'))
})

test('the dialog opens in the folder of the last save while that exists', async () => {
  const suggestion = (): Promise<unknown> => save('ring.png', []).then(() => dialogs[0]?.defaultPath)
  expect(await suggestion()).toBe(join(home, 'downloads', 'ring.png'))
  mkdirSync(join(home, 'course'))
  await save('node.py', ['course/mine'])
  expect(await suggestion()).toBe(join(home, 'course', 'ring.png'))
  rmSync(join(home, 'course'), { recursive: true })
  expect(await suggestion()).toBe(join(home, 'downloads', 'ring.png'))
})

test('the dialog opens in the folder that 0.7.0 remembered', async () => {
  cpSync(releasedPath('0.7.0/save-dialog.json'), join(home, 'userData', 'save-dialog.json'))
  await save('ring.png', [])
  expect(dialogs[0]?.defaultPath).toBe(join('/', 'ring.png'))
})

test('Open starts in the folder of the last save, or of a file that was opened since', async () => {
  const open = async (...names: string[]): Promise<unknown[]> => {
    typed = names
    dialogs = []
    return [await chooseFile({} as WebContents), dialogs[0]?.defaultPath]
  }
  mkdirSync(join(home, 'course'))
  writeFileSync(join(home, 'handout.json'), '{}')
  await save('ring.json', ['course/mine'])
  expect(await open('handout.json')).toEqual([{ name: 'handout.json', text: '{}' }, join(home, 'course')])
  expect(await open('gone.json')).toEqual([{ name: 'gone.json', error: expect.stringContaining('not readable') }, home])
  await save('ring.json', ['course/mine'])
  expect(await open()).toEqual([null, join(home, 'course')])
})

test('Open shows one dialog at a time', async () => {
  typed = []
  dialogs = []
  await Promise.all([1, 2, 3].map(() => chooseFile({} as WebContents)))
  expect(dialogs).toHaveLength(1)
})
