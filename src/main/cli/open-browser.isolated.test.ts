import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { openInBrowser } from './open-browser'

vi.mock('node:child_process', () => ({ spawn: vi.fn<() => object>(() => ({ on: () => {}, unref: () => {} })) }))

test("on Windows, the system's rundll32 opens the link, not one in the working directory", () => {
  vi.stubGlobal('process', { platform: 'win32', env: { SystemRoot: 'D:\\Windows' } })
  openInBrowser('http://127.0.0.1:1/')
  vi.unstubAllGlobals()
  expect(vi.mocked(spawn).mock.calls[0]?.[0]).toBe(join('D:\\Windows', 'System32', 'rundll32.exe'))
})
