/** The app's start on Linux without a display, in an Electron that adds `--ozone-platform` by itself. */
import { afterEach, expect, test, vi } from 'vitest'
import { runProgram } from './program'

vi.mock('electron', () => ({
  app: {
    isPackaged: true,
    commandLine: { hasSwitch: (name: string) => name === 'ozone-platform' },
    getVersion: () => '1.2.3',
    on: () => {},
    whenReady: () => new Promise(() => {})
  }
}))
vi.mock('./desktop', () => ({ runDesktop: () => {} }))
afterEach(() => void vi.unstubAllGlobals())

/** Starts the app, and returns its error output and exit code so far. */
function start(...args: string[]): string {
  let output = ''
  vi.stubGlobal('process', {
    platform: 'linux',
    argv: ['torus-lab', ...args],
    env: {},
    on: () => {},
    stdout: { on: () => {} },
    stderr: { on: () => {}, write: (text: string) => (output += text) },
    exit: (code: number) => (output += `exit ${code}`)
  })
  runProgram({ commands: { serve: {} } } as never)
  vi.unstubAllGlobals()
  return output
}

test('the app says that there is no display', () => {
  expect(start()).toBe('torus-lab: there is no display\nexit 1')
  const hint = 'torus-lab: there is no display: xvfb-run -a torus-lab serve makes one\nexit 1'
  expect(start('serve')).toBe(hint)
  expect(start('--', 'serve', '--ozone-platform=headless'), 'Chromium stops reading at --').toBe(hint)
})

test('a platform that the user chose needs no display', () => {
  expect(start('--ozone-platform=headless', 'serve')).toBe('')
})
