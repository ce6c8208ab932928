/** Setup for test files that share a process. A file that leaks state fails itself instead of the next file. */
import { afterAll, expect, vi } from 'vitest'
import { forgetNetworks } from '../../src/main/rpc/security/address'

const ofProcess = (): Record<string, unknown> => ({
  ...process.env,
  'working folder': process.cwd(),
  'exit code': process.exitCode,
  'listeners of signals': ['SIGINT', 'SIGTERM', 'SIGHUP'].map((signal) => process.listenerCount(signal)).join(),
  'fake timers': vi.isFakeTimers()
})
const before = ofProcess()

afterAll(() => {
  // A node that listens or joins allows a network for its whole process.
  forgetNetworks()
  vi.restoreAllMocks()
  const after = ofProcess()
  // Names only, because the environment may hold secrets.
  const changed = Object.keys({ ...before, ...after }).filter((name) => before[name] !== after[name])
  expect(changed, 'what the file leaves behind').toEqual([])
})
