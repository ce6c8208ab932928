/** The log file of the desktop app. It stays on this machine. */
import { statSync } from 'node:fs'
import { join } from 'node:path'
import log from 'electron-log/node'
import type { LabApi } from '../api/lab-api'

/** At this size the file becomes `torus-lab.old.log` and a new one begins. */
const ROTATE_AT_BYTES = 1024 * 1024

/** Lines of the app's log, each with its time. */
export interface Logger {
  readonly file: string
  info(text: string): void
  error(text: string): void
}

/** Opens the log in `folder`. */
export function openLog(folder: string): Logger {
  const file = join(folder, 'torus-lab.log')
  log.transports.console.level = false
  // It looks for the name on its way to a path of its own, which is not used, and does not find it everywhere.
  log.transports.file.setAppName('Torus Lab')
  // Writing to a pipe would wait for somebody to read it.
  if (statSync(file, { throwIfNoEntry: false })?.isFile() === false) {
    log.transports.file.level = false
    process.stderr.write(`torus-lab: nothing is logged: not a regular file: ${file}\n`)
  }
  log.transports.file.resolvePathFn = () => file
  log.transports.file.maxSize = ROTATE_AT_BYTES
  log.transports.file.format = '{y}-{m}-{d} {h}:{i}:{s}.{ms} {level} {text}'
  return { file, info: (text) => log.info(text), error: (text) => log.error(text) }
}

/** Writes down what a person did in the lab and what went wrong there. */
export function logLab(lab: LabApi, { info, error }: Logger): void {
  lab.subscribe((update) => {
    if (update.kind !== 'batch') return
    for (const event of update.events)
      if (event.type === 'user') info(`user: ${event.text}`)
      else if (event.type === 'error') error(event.text)
  })
}
