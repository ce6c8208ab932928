/** One process of a student's program: runs its steps over pipes, enforces the limits, and names the cause of its end. */
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import type { Id } from '../../shared/ring/ids'
import { exitFault } from './exit-cause'
import { launch, type Program, tidyOutput } from './launch'
import { isRunnable, killTree, listProcesses, peakMemoryMb, type ProcessInfo, treeOf } from './process-tree'
import { type Message, ProgramFault } from './protocol'
import {
  checkLineLengths,
  MAX_LINE_CHARS,
  type NodeStep,
  readLine,
  START_FACTOR,
  STDERR_CHARS,
  STEP_FAULTS,
  STEP_LIMIT_MS,
  stepInput,
  type StepOutput
} from './step-rules'
import { SAMPLE_MS, TimeMeter } from './time-meter'

export { type Program, STEP_LIMIT_MS }

const MAX_PROCESSES = 32
const MAX_MEMORY_MB = 1024
/** How long to wait for the last output of a process that ends. */
const DRAIN_MS = 1000

interface Pending extends StepOutput {
  readonly resolve: (state: Message) => void
  readonly reject: (fault: ProgramFault) => void
}

const running = new Set<NodeProcess>()
let monitor: NodeJS.Timeout | undefined

/** The processes of the last sample that belong to no node, and so never will. Most of the machine's are. */
let unrelated = new Set<number>()

const listRelated = (): ProcessInfo[] => listProcesses((pid) => !unrelated.has(pid))

function sample(): void {
  const seen = new Set<number>()
  const all = listProcesses((pid) => seen.add(pid) && !unrelated.has(pid))
  for (const one of running) for (const { pid } of one.checkLimits(all)) seen.delete(pid)
  unrelated = seen
}

/** Kills these processes and all that they started. */
export function stopAll(processes: Iterable<NodeProcess>): void {
  const all = listRelated()
  for (const one of [...processes]) one.stop(all)
}

/** The time that these nodes have used together. */
export const usedMsOf = (nodes: Iterable<{ process: NodeProcess }>): number =>
  [...nodes].reduce((sum, node) => sum + node.process.usedMs, 0)

const stopRunning = (): void => stopAll(running)

function register(child: NodeProcess): void {
  running.add(child)
  if (running.size > 1) return
  process.on('exit', stopRunning)
  monitor = setInterval(sample, SAMPLE_MS).unref()
}

function unregister(child: NodeProcess): boolean {
  if (!running.delete(child)) return false
  if (running.size > 0) return true
  process.off('exit', stopRunning)
  clearInterval(monitor)
  // Without samples, their ids could be reused unnoticed.
  unrelated.clear()
  return true
}

export class NodeProcess {
  /** The size of all its messages. */
  chars = 0
  readonly #id: Id
  readonly #program: Program
  readonly #child: ChildProcessWithoutNullStreams
  readonly #meter = new TimeMeter()
  #stderr = ''
  #tidyStderr: string | null = ''
  #steps = 0
  #buffer = ''
  #hasStarted = false
  #pending: Pending | null = null
  #fault: ProgramFault | null = null
  /** The step has timed out, and its cause is being determined. */
  #isOverdue = false

  constructor(id: Id, program: Program) {
    this.#id = id
    this.#program = program
    const child = (this.#child = launch(program))
    register(this)
    child.on('error', ({ message }) => this.#fail(new ProgramFault('missing', `could not be started: ${message}`)))
    // Without file descriptors there are no pipes, and `error` follows.
    if (child.pid === undefined) return
    unrelated.delete(child.pid)
    // The exit explains a broken pipe better.
    child.stdin.on('error', () => undefined)
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => this.#onOutput(chunk))
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
      this.#stderr = (this.#stderr + chunk).slice(-2 * STDERR_CHARS)
      this.#tidyStderr = null
    })
    child.on('exit', (code, signal) => {
      if (this.#fault !== null || this.#isOverdue) return
      const end = (): void =>
        this.#fail(exitFault(program, { code, signal, stderr: this.stderr, isSilent: this.chars === 0 }))
      // A child of the program may keep the pipes open.
      const timer = setTimeout(end, DRAIN_MS)
      child.on('close', () => {
        clearTimeout(timer)
        end()
      })
    })
  }

  /** The end of its error output. */
  get stderr(): string {
    return (this.#tidyStderr ??= tidyOutput(this.#stderr, this.#program.folder).slice(-STDERR_CHARS))
  }

  /** The time that it has computed or blocked since its first step. Other load on the machine does not add to it. */
  get usedMs(): number {
    return this.#meter.totalMs
  }

  /** Delivers a message, appends what the node sends to `sent`, and resolves to its state. Rejects with ProgramFault. */
  step({ received, sent }: NodeStep): Promise<Message> {
    if (this.#fault !== null) return Promise.reject(this.#fault)
    this.#steps++
    return new Promise<Message>((resolve, reject) => {
      this.#pending = { sent, chars: 0, resolve, reject }
      if (this.#child.pid !== undefined) this.#child.stdin.write(stepInput(this.#id, received))
    })
  }

  /** Must be called every SAMPLE_MS. Returns the node's processes. */
  checkLimits(all: ProcessInfo[]): ProcessInfo[] {
    const tree = this.#tree(all)
    this.#checkProcessCount(tree)
    if (tree.some((one) => peakMemoryMb(one) > MAX_MEMORY_MB)) this.#fail(STEP_FAULTS.memory(MAX_MEMORY_MB))
    const { stepMs } = this.#program
    if (stepMs === null) return tree
    const pending = this.#pending
    const cpuMs = tree.reduce((sum, one) => sum + one.cpuMs, 0)
    const sample = { cpuMs, isRunnable: pending !== null && tree.some(isRunnable), step: this.#steps }
    // A program whose reply waits in the pipe is not blocked, so read the pipes first.
    setImmediate(() => {
      const isSameStep = pending !== null && this.#pending === pending
      this.#meter.add(isSameStep ? sample : { ...sample, step: null })
      const limitMs = this.chars === 0 && this.#buffer === '' ? stepMs * START_FACTOR : stepMs
      if (isSameStep && !this.#isOverdue && this.#meter.stepMs >= limitMs) void this.#onOverdue(limitMs)
    })
    return tree
  }

  stop(all = listProcesses()): void {
    this.#fault ??= new ProgramFault('exit', 'was stopped')
    this.#pending?.reject(this.#fault)
    this.#pending = null
    const { pid, stdin, stdout } = this.#child
    if (!unregister(this) || pid === undefined) return
    killTree(pid, all)
    stdin.destroy()
    stdout.destroy()
    setTimeout(() => this.#child.stderr.destroy(), DRAIN_MS).unref()
  }

  #tree(all?: ProcessInfo[]): ProcessInfo[] {
    return this.#child.pid === undefined ? [] : treeOf(this.#child.pid, all)
  }

  #checkProcessCount({ length }: ProcessInfo[]): void {
    const limit = MAX_PROCESSES * (this.#hasStarted ? 1 : START_FACTOR)
    if (length > limit) this.#fail(new ProgramFault('fork', `forked more than ${limit} processes`))
  }

  #fail(fault: ProgramFault): void {
    if (this.#fault !== null) return
    const all = listProcesses()
    const tree = this.#tree(all).filter(({ name }) => !name.endsWith('sh'))
    const hasForked = tree.some(({ parent, name }) => tree.some((one) => one.pid === parent && one.name === name))
    if (hasForked && fault.rule !== 'fork') fault.message += `. It had forked into ${tree.length} processes`
    this.#fault = fault
    this.stop(all)
  }

  #onOutput(chunk: string): void {
    const lines = (this.#buffer + chunk).split('\n')
    this.#buffer = lines.pop() ?? ''
    if (this.#isOverdue) this.#buffer = [...lines, this.#buffer].join('\n').slice(0, MAX_LINE_CHARS)
    if (this.#isOverdue || this.#fault !== null) return
    try {
      checkLineLengths([...lines, this.#buffer])
      for (const line of lines) if (line.trim() !== '') this.#onLine(line)
    } catch (cause) {
      if (!(cause instanceof ProgramFault)) throw cause
      this.#fail(cause)
    }
  }

  #onLine(line: string): void {
    const pending = this.#pending
    const state = readLine(this.#id, line, pending)
    this.chars += line.length
    if (state === null) return
    const isFirst = !this.#hasStarted
    this.#hasStarted = true
    if (isFirst) this.#checkProcessCount(this.#tree(listProcesses((pid) => pid >= (this.#child.pid ?? 0))))
    this.#pending = null
    pending?.resolve(state)
  }

  /** Finds out why a step has not ended within its limit. */
  async #onOverdue(limitMs: number): Promise<void> {
    if (this.#buffer !== '') return this.#fail(STEP_FAULTS.noNewline(this.#buffer))
    if (this.#meter.computedMs > limitMs / 2) return this.#fail(STEP_FAULTS.computing(limitMs))
    // A program that buffers its output writes it when its input ends.
    this.#isOverdue = true
    this.#child.stdin.end()
    const closed = new Promise((resolve) => this.#child.on('close', resolve))
    for (let waitedMs = 0; waitedMs < STEP_LIMIT_MS; waitedMs += DRAIN_MS) {
      await Promise.race([closed, new Promise((resolve) => setTimeout(resolve, DRAIN_MS).unref())])
      if (!this.#tree().some(isRunnable)) break
    }
    const isRealTime = process.platform !== 'linux'
    this.#fail(this.#buffer.includes('state_ok') ? STEP_FAULTS.noFlush() : STEP_FAULTS.blocked(limitMs, isRealTime))
  }
}
