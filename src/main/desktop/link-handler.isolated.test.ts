import { afterEach, expect, test, vi } from 'vitest'
import { registerLinkHandler } from './link-handler'

const registered = vi.hoisted((): string[] => [])
vi.mock('electron', () => ({
  app: {
    isPackaged: true,
    isDefaultProtocolClient: () => false,
    setAsDefaultProtocolClient: (scheme: string) => registered.push(scheme)
  }
}))
afterEach(() => void vi.unstubAllGlobals())

function schemesOnWindows(env: NodeJS.ProcessEnv): string[] {
  vi.stubGlobal('process', { platform: 'win32', env })
  registerLinkHandler()
  vi.unstubAllGlobals()
  return registered.splice(0)
}

test('the installed app registers for links, and the portable app does not', () => {
  expect(schemesOnWindows({})).toEqual(['torus-lab'])
  expect(schemesOnWindows({ PORTABLE_EXECUTABLE_FILE: 'D:\\torus-lab-portable.exe' })).toEqual([])
})

test('the installed app registers for links when another portable app starts it', () => {
  const env = { PORTABLE_EXECUTABLE_FILE: 'D:\\terminal.exe', PORTABLE_EXECUTABLE_APP_FILENAME: 'terminal' }
  expect(schemesOnWindows(env)).toEqual(['torus-lab'])
})
