/** A process that runs one node, started by this one and ended with it. */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import type { Id } from '../../../shared/ids'
import type { TlsMaterial } from '../../rpc/security/ring-tls'
import { mintToken } from '../../rpc/security/ring-token'
import { LabFailure } from '../failure'
import { guard, release } from './orphan-guard'

/** How to start `torus-lab` on this machine. */
export interface NodeProgram {
  readonly command: string
  readonly args: readonly string[]
  readonly env?: NodeJS.ProcessEnv
}

/** A ring that asks its nodes for something: what the lab shows to it, and addresses of nodes that may vouch. */
export interface RingToEnter {
  nodes: readonly string[]
  token: string
  tls?: TlsMaterial | undefined
}

export interface Listening {
  id: Id
  address: string
}

/** Lines of its errors that are kept, for whoever asks why it ended. */
const LAST_LINES = 8
const MAX_LINE_CHARS = 500

export class NodeChild {
  /** What its observers show: a token of a secret that this process and its parent share. */
  readonly token: string
  /** Resolves when the node may be observed; rejects with LabFailure when the process ended before. */
  readonly listening: Promise<Listening>
  /** Resolves when the node is on the ring and serves; rejects like `listening`. */
  readonly running: Promise<void>
  /** Resolves to how the process ended: `exit code 1`, `SIGKILL`. */
  readonly ended: Promise<string>
  readonly #child: ChildProcess
  readonly #lines: string[] = []

  /**
   * `secret`: what tokens of the node's observers are made with; one of its own when it is left out. `ring`: how it becomes a
   * member of a ring that asks for something.
   */
  constructor(
    program: NodeProgram,
    args: readonly string[],
    secret = randomBytes(32).toString('base64url'),
    ring?: RingToEnter
  ) {
    this.token = mintToken(secret, 'admin')
    this.#child = spawn(program.command, [...program.args, 'node', '--json', '--observers', '-', ...args], {
      env: { ...process.env, ...program.env },
      stdio: ['pipe', 'pipe', 'pipe'],
      windowsHide: true
    })
    const { stdin, stdout, stderr, pid = 0 } = this.#child
    guard(pid)
    // It reads the secret here, and sees by the end of this pipe that its parent is gone.
    stdin?.on('error', () => undefined)
    stdin?.write(`${ring === undefined ? secret : JSON.stringify({ secret, ring })}\n`)
    eachLine(stderr, (line) => this.#keep(line))
    this.ended = new Promise((resolve) => {
      this.#child.on('error', (cause) => {
        this.#keep(cause.message)
        resolve('it cannot be started')
      })
      // Its last words have been read then.
      this.#child.on('close', (code, signal) => resolve(signal ?? `exit code ${code}`))
    })
    this.#child.on('exit', () => release(pid))
    const told = (event: string): Promise<Listening> =>
      new Promise((resolve, reject) => {
        eachLine(stdout, (line) => {
          const said = readTold(line)
          if (said?.event === event) resolve(said)
        })
        void this.ended.then((how) => reject(new LabFailure('unavailable', this.why(how))))
      })
    this.listening = told('listening')
    this.running = told('running').then(() => undefined)
    this.listening.catch(() => undefined)
    this.running.catch(() => undefined)
  }

  get pid(): number {
    return this.#child.pid ?? 0
  }

  /** Why it ended, with the last that it said. */
  why(how: string): string {
    const last = this.#lines.length === 0 ? '' : `: ${this.#lines.join(' / ')}`
    return `process ended: ${how}${last}`
  }

  kill(): void {
    this.#child.kill('SIGKILL')
  }

  /** Stops the process as it stands (SIGSTOP). Throws LabFailure where the system has no such thing. */
  suspend(): void {
    if (process.platform === 'win32')
      throw new LabFailure('conflict', `process cannot be stopped on Windows: ${this.pid}`)
    this.#child.kill('SIGSTOP')
  }

  /** Lets it go on (SIGCONT). */
  resume(): void {
    this.#child.kill('SIGCONT')
  }

  #keep(line: string): void {
    this.#lines.push(line.slice(0, MAX_LINE_CHARS))
    if (this.#lines.length > LAST_LINES) this.#lines.shift()
  }
}

function readTold(line: string): (Listening & { event: string }) | null {
  try {
    return JSON.parse(line) as Listening & { event: string }
  } catch {
    return null
  }
}

function eachLine(stream: NodeJS.ReadableStream | null, take: (line: string) => void): void {
  let rest = ''
  stream?.setEncoding('utf8')
  stream?.on('data', (text: string) => {
    const lines = (rest + text).split('\n')
    rest = (lines.pop() ?? '').slice(-MAX_LINE_CHARS * 10)
    for (const line of lines) if (line !== '') take(line)
  })
}
