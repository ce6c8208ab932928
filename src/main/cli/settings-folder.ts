import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'
import { remark } from './terminal'

/**
 * The settings folder of a lab without Electron: the XDG location, on every system. If the user has no home folder, as
 * in many containers, prints a notice and returns undefined.
 */
export function settingsFolder(): string | undefined {
  const { XDG_CONFIG_HOME = '' } = process.env
  const base = isAbsolute(XDG_CONFIG_HOME) ? XDG_CONFIG_HOME : inHome('.config')
  if (base !== undefined) return join(base, 'torus-lab')
  remark('Settings are not saved: there is no home folder. Set HOME or XDG_CONFIG_HOME to save them.')
  return undefined
}

function inHome(name: string): string | undefined {
  try {
    const home = homedir()
    return isAbsolute(home) ? join(home, name) : undefined
  } catch {
    // HOME is not set, and the user has no passwd entry.
    return undefined
  }
}
