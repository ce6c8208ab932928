import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { killTree } from './process-tree'

vi.mock('node:child_process', () => ({ spawnSync: vi.fn<() => void>() }))

test("on Windows, the system's taskkill stops a program, not one in the working directory", () => {
  vi.stubGlobal('process', { platform: 'win32', env: { SystemRoot: 'D:\\Windows' } })
  killTree(4242)
  vi.unstubAllGlobals()
  expect(vi.mocked(spawnSync).mock.calls[0]?.[0]).toBe(join('D:\\Windows', 'System32', 'taskkill.exe'))
})
