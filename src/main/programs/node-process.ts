/** One process of a student's program: runs its steps over pipes, enforces the limits, and names the cause of its end. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import type { Id } from '../../shared/ids'
import { quoted } from '../../shared/util/text'
import { count } from '../../shared/util/words'
import { killTree, listProcesses, type ProcessInfo, treeOf } from './process-tree'
import { LAB, type Message, parseLine, ProgramFault } from './protocol'

/** What to run. It must come from the command line, never from a file, a link or an API call. */
export interface Program {
  readonly command: string
  readonly folder: string
  /** The real time that a step may take; null for no limit. */
  readonly stepMs: number | null
}

export const STEP_LIMIT_MS = 5000
/** The first step may include a compilation, so it gets this many times the limit, and more processes. */
const START_FACTOR = 6
const MAX_PROCESSES = 32
const MAX_LINE_CHARS = 2 ** 20
const MAX_STEP_CHARS = 16 * MAX_LINE_CHARS
const MAX_STEP_MESSAGES = 1000
/** Node 24 maps 512 MB for compiled code as it starts, and the limit counts that too. */
const MAX_MEMORY_MB = 1024
const STDERR_CHARS = 4096
const PROCESS_CHECK_MS = 500
/** How long to wait for the last output of a process that ends. */
const DRAIN_MS = 1000
/** `msg_id` of every `state` request. */
const STATE_ID = 1

interface Pending {
  readonly sent: Message[]
  chars: number
  readonly resolve: (state: Message) => void
  readonly reject: (fault: ProgramFault) => void
}

const running = new Set<NodeProcess>()
let monitor: NodeJS.Timeout | undefined

/** Kills these processes and all that they started. */
export function stopAll(processes: Iterable<NodeProcess>): void {
  const all = listProcesses()
  for (const one of [...processes]) one.stop(all)
}

const stopRunning = (): void => stopAll(running)

function register(child: NodeProcess): void {
  running.add(child)
  if (running.size > 1) return
  process.on('exit', stopRunning)
  monitor = setInterval(() => {
    const all = listProcesses()
    for (const one of running) one.checkProcesses(all)
  }, PROCESS_CHECK_MS).unref()
}

function unregister(child: NodeProcess): boolean {
  if (!running.delete(child)) return false
  if (running.size > 0) return true
  process.off('exit', stopRunning)
  clearInterval(monitor)
  return true
}

function start({ command, folder }: Program): ChildProcessWithoutNullStreams {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(TORUS_|ELECTRON_RUN_AS_NODE$)/i.test(name))
  // Python orders sets by a random hash, which would make two runs of one seed differ.
  const env = { PYTHONHASHSEED: '0', ...Object.fromEntries(inherited) }
  // `ulimit -v` would break the runtimes that reserve address space: Node, Go and Java.
  const limit = process.platform === 'linux' ? `ulimit -d ${MAX_MEMORY_MB * 1024} 2>/dev/null; ulimit -c 0; ` : ''
  const detached = process.platform !== 'win32'
  return spawn(`${limit}${command}`, { cwd: folder, env, shell: true, detached, windowsHide: true })
}

export class NodeProcess {
  /** The end of its error output. */
  stderr = ''
  /** The size of all its messages. */
  chars = 0
  readonly #id: Id
  readonly #program: Program
  readonly #child: ChildProcessWithoutNullStreams
  #buffer = ''
  #hasStarted = false
  #pending: Pending | null = null
  #fault: ProgramFault | null = null
  /** The step has timed out, and its cause is being determined. */
  #isOverdue = false

  constructor(id: Id, program: Program) {
    this.#id = id
    this.#program = program
    const child = (this.#child = start(program))
    register(this)
    child.on('error', ({ message }) => this.#fail(new ProgramFault('missing', `could not be started: ${message}`)))
    // Without file descriptors there are no pipes, and `error` follows.
    if (child.pid === undefined) return
    // The exit explains a broken pipe better.
    child.stdin.on('error', () => undefined)
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => this.#onOutput(chunk))
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
      this.stderr = (this.stderr + chunk).slice(-STDERR_CHARS)
    })
    child.on('exit', (code, signal) => {
      if (this.#fault !== null || this.#isOverdue) return
      const end = (): void => this.#fail(this.#exitFault(code, signal))
      // A child of the program may keep the pipes open.
      const timer = setTimeout(end, DRAIN_MS)
      child.on('close', () => {
        clearTimeout(timer)
        end()
      })
    })
  }

  /** Delivers a message, appends what the node sends to `sent`, and resolves to its state. Rejects with ProgramFault. */
  step(message: Message, sent: Message[]): Promise<Message> {
    if (this.#fault !== null) return Promise.reject(this.#fault)
    const { stepMs } = this.#program
    const timer = stepMs === null ? undefined : setTimeout(() => void this.#onOverdue(stepMs, 1), stepMs)
    return new Promise<Message>((resolve, reject) => {
      this.#pending = { sent, chars: 0, resolve, reject }
      const state = `{"src":"${LAB}","dest":"${this.#id}","body":{"type":"state","msg_id":${STATE_ID}}}`
      if (this.#child.pid !== undefined) this.#child.stdin.write(`${JSON.stringify(message)}\n${state}\n`)
    }).finally(() => clearTimeout(timer))
  }

  checkProcesses(all: ProcessInfo[]): void {
    const limit = MAX_PROCESSES * (this.#hasStarted ? 1 : START_FACTOR)
    if (this.#tree(all).length > limit) this.#fail(new ProgramFault('fork', `forked more than ${limit} processes`))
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
      if ([...lines, this.#buffer].some(({ length }) => length > MAX_LINE_CHARS))
        throw new ProgramFault('flood', 'wrote a line of more than 1 MiB')
      for (const line of lines) if (line.trim() !== '') this.#onLine(line)
    } catch (cause) {
      if (!(cause instanceof ProgramFault)) throw cause
      this.#fail(cause)
    }
  }

  #onLine(line: string): void {
    const message = parseLine(this.#id, line)
    const { dest, body } = message
    const pending = this.#pending
    if (pending === null)
      throw new ProgramFault('stuck', `had sent \`${body.type}\` between two steps, after its reply to \`state\``)
    this.chars += line.length
    if (dest === LAB && body.in_reply_to === STATE_ID) {
      const isFirst = !this.#hasStarted
      this.#hasStarted = true
      if (isFirst) this.checkProcesses(listProcesses(this.#child.pid))
      this.#pending = null
      return pending.resolve(message)
    }
    if (body.type === 'state_ok' && (dest === LAB || body.in_reply_to === STATE_ID))
      throw new ProgramFault(
        'message',
        `must answer \`state\` to "lab" with its msg_id as in_reply_to: ${quoted(line)}`
      )
    if (pending.sent.push(message) > MAX_STEP_MESSAGES)
      throw new ProgramFault('flood', `sent more than ${count(MAX_STEP_MESSAGES)} messages, the last \`${body.type}\``)
    if ((pending.chars += line.length) > MAX_STEP_CHARS) throw new ProgramFault('flood', 'sent more than 16 MiB')
  }

  /** Finds out why a step has not ended after `periods` times the limit. */
  async #onOverdue(stepMs: number, periods: number): Promise<void> {
    const pending = this.#pending
    const cpuMs = (): number => this.#tree().reduce((sum, one) => sum + one.cpuMs, 0)
    const beforeMs = cpuMs()
    await new Promise((resolve) => setTimeout(resolve, stepMs / 10))
    if (pending === null || this.#pending !== pending) return
    const isBusy = cpuMs() > beforeMs || this.#tree().some(({ isRunning }) => isRunning)
    const mayCompile = !this.#hasStarted && pending.sent.length === 0 && (isBusy || process.platform !== 'linux')
    if (mayCompile && periods < START_FACTOR) {
      setTimeout(() => void this.#onOverdue(stepMs, periods + 1), stepMs * 0.9).unref()
      return
    }
    const limit = `${(stepMs * periods) / 1000} s`
    if (this.#buffer !== '')
      return this.#fail(new ProgramFault('flush', `did not end its output with a newline: ${quoted(this.#buffer)}`))
    if (isBusy) {
      const text = `was still computing after ${limit}, as in an endless loop`
      return this.#fail(new ProgramFault('stuck', text, cpuMs() < stepMs / 2))
    }
    // A program that buffers its output writes it when its input ends.
    this.#isOverdue = true
    this.#child.stdin.end()
    const closed = new Promise((resolve) => this.#child.on('close', resolve))
    for (let waitedMs = 0; waitedMs < stepMs; waitedMs += DRAIN_MS) {
      await Promise.race([closed, new Promise((resolve) => setTimeout(resolve, DRAIN_MS).unref())])
      if (!this.#tree().some(({ isRunning }) => isRunning)) break
    }
    this.#fail(
      this.#buffer.includes('state_ok')
        ? new ProgramFault('flush', 'did not flush stdout: its reply appeared only when the lab closed its input')
        : new ProgramFault('stuck', `did not answer \`state\` within ${limit}: it is blocked, or ignores it`, true)
    )
  }

  #exitFault(code: number | null, signal: string | null): ProgramFault {
    const lines = this.stderr.split(/\r?\n/).filter((line) => line.trim() !== '')
    const isCause = (line: string): boolean =>
      /^\S.*(error|exception)\b|^(error|panic|fatal)|^\S+:\d+:\d+: /i.test(line)
    const cause = (lines.filter(isCause).at(-1) ?? lines.at(-1) ?? '').trim().slice(0, 200)
    const detail = cause === '' ? '' : `: ${cause}`
    if (/MemoryError|out of memory|bad_alloc|cannot allocate memory|allocation failed/i.test(this.stderr))
      return new ProgramFault('memory', `ran out of memory (the limit is ${MAX_MEMORY_MB} MB)${detail}`)
    const isMissing = code === 126 || code === 127 || /can't open file|Cannot find module|not recognized/.test(cause)
    if (!this.#hasStarted && isMissing)
      return new ProgramFault('missing', `could not be started with ${quoted(this.#program.command, 120)}${detail}`)
    const how = signal === null ? `exited with code ${code}` : `was killed by ${signal}`
    const isSilent = !this.#hasStarted && this.chars === 0
    return new ProgramFault('exit', `${how}${isSilent ? ' before its first message' : ''}${detail}`)
  }
}
