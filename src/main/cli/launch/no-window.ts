/** Explains why Electron exited before it opened the window. */
import { dirname, join } from 'node:path'
import { shellWord } from './child.mjs'

/** Why there is no window, and what the user can do to get one. */
export interface NoWindow {
  readonly cause: string
  readonly advice?: string | undefined
}

/** The code that `runApp` returns for a program that did not start. */
const NOT_STARTED = 127
/** Chromium's messages when it may create no user namespace, and its setuid helper is unusable too. */
const NO_SANDBOX = /SUID sandbox helper|No usable sandbox|Failed to move to new namespace|failed to execvp/
const COPY = '/opt/torus-lab-electron'

/** `lines` is the output of the executable `electron`. */
export function whyExited(electron: string, code: number, lines: readonly string[]): NoWindow {
  if (lines.some((line) => NO_SANDBOX.test(line)))
    return {
      cause: "this system forbids the user namespaces that Electron's sandbox needs",
      advice: [
        'To get the window with its sandbox, run this and start again:',
        `  ${sandboxFix(dirname(electron))}`,
        'To get it without the sandbox, add --no-sandbox, as in: npm start -- --no-sandbox'
      ].join('\n')
    }
  // The lines after a fatal error come from helper processes that lost their parent.
  const line = lines.find((one) => one.includes(':FATAL:')) ?? lines.filter((one) => one.trim() !== '').at(-1)
  const what = code === NOT_STARTED ? 'Electron cannot start here' : 'Electron exited immediately'
  return { cause: `${what}: ${line ?? `exit code ${code}`}` }
}

/** A command that enables the setuid helper of the Electron in `folder`. */
function sandboxFix(folder: string): string {
  const helper = shellWord(join(folder, 'chrome-sandbox'))
  if (!/\s/.test(folder)) return `sudo chown root ${helper} && sudo chmod 4755 ${helper}`
  // Chromium cannot run the helper from a path with a space (electron#44414).
  return `sudo cp -rT ${shellWord(folder)} ${COPY} && sudo chmod 4755 ${COPY}/chrome-sandbox && export ELECTRON_OVERRIDE_DIST_PATH=${COPY}`
}
