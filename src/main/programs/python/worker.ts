/** Entry point of a worker with one CPython, which runs all nodes of a ring. It must never run in Node: there it is no sandbox. */
import { provideFiles, removeCapabilities } from './worker-scope'
import { loadPyodide, type PyodideAPI } from 'pyodide'
import { info } from 'pyodide/pyodide-lock.json'
// @ts-expect-error The package has no types for this file.
import createPyodideModule from 'pyodide/pyodide.asm.mjs'
import { OLDEST_PYTHON } from '../../../shared/programs/python-versions'
import { messageOf } from '../../../shared/util/errors'
import { MAX_STEP_CHARS, MAX_STEP_MESSAGES, START_FACTOR, STDERR_CHARS } from '../step-rules'
import { emptyReport, type ToPython } from './messages'

declare const self: {
  postMessage(message: string): void
  addEventListener(type: 'message', listener: (event: { data: ToPython }) => void): void
}

/** The runner stops a flood only once the lab's own rules are sure to reject it. */
const LIMITS = {
  messages: MAX_STEP_MESSAGES + 1,
  bytes: 4 * MAX_STEP_CHARS,
  stderr: 4 * STDERR_CHARS,
  startFactor: START_FACTOR
}
/** Files are in memory too, outside Python's heap. */
const MAX_FILE_BYTES = 64 * 2 ** 20
/** A longer gap between two polls means that the computer slept, or the browser suspended the tab. */
const MAX_GAP_MS = 500
const POLLS_PER_CLOCK_READ = 64
const SIGINT = 2

const post = self.postMessage.bind(self)
const alarm = { limitMs: Infinity, usedMs: 0, lastMs: 0, polls: 0 }
let runner: Record<'step' | 'close' | 'check', (...values: unknown[]) => void>

/** CPython polls this "buffer" for signals. A real one would need shared memory, which a page from file:// lacks. */
const signals = {
  get 0() {
    if (++alarm.polls % POLLS_PER_CLOCK_READ !== 0) return 0
    const nowMs = performance.now()
    alarm.usedMs += Math.min(nowMs - alarm.lastMs, MAX_GAP_MS)
    alarm.lastMs = nowMs
    if (alarm.usedMs < alarm.limitMs) return 0
    alarm.usedMs = 0
    return SIGINT
  },
  set 0(_cleared) {}
}

function limitFiles({ FS, ERRNO_CODES }: PyodideAPI): void {
  const { write } = FS
  let bytes = 0
  FS.write = (...values: Parameters<typeof write>) => {
    if ((bytes += values[3]) > MAX_FILE_BYTES) throw new FS.ErrnoError(ERRNO_CODES['ENOSPC'] ?? 0)
    return write(...values)
  }
}

async function start(request: Extract<ToPython, { t: 'start' }>): Promise<void> {
  provideFiles(request)
  const python = await loadPyodide({
    indexURL: 'embedded://python/',
    packageBaseUrl: 'embedded://python/',
    lockFileContents: JSON.stringify({ info, packages: {} }),
    createPyodideModule,
    jsglobals: Object.create(null) as object,
    env: { PYTHONHASHSEED: '0' }
  })
  const module = python.pyimport('lab_runner')
  module.start(request.source, JSON.stringify(LIMITS), post)
  runner = { step: module.step, close: module.close, check: module.check }
  python.setInterruptBuffer(signals as unknown as Int32Array)
  limitFiles(python)
  removeCapabilities()
  post(JSON.stringify(emptyReport(null)))
}

async function serve(request: ToPython): Promise<void> {
  if (request.t === 'start') return start(request)
  if (request.t === 'close') return runner.close(request.node)
  if (request.t === 'check') {
    alarm.limitMs = Infinity
    return runner.check(OLDEST_PYTHON)
  }
  Object.assign(alarm, { limitMs: request.limitMs, usedMs: 0, lastMs: performance.now() })
  runner.step(request.node, request.seed, request.input, request.isTraced)
}

self.addEventListener('message', ({ data }) => {
  serve(data).catch((cause: unknown) => post(JSON.stringify(emptyReport('crash', messageOf(cause)))))
})
