/** A child process that runs one node and ends with its parent. */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import type { RingVariant } from '../../../shared/ring/ring-variant'
import type { Id } from '../../../shared/ring/ids'
import type { TlsMaterial } from '../../rpc/security/ring-tls'
import { mintToken } from '../../rpc/security/ring-token'
import { LabFailure } from '../../host/protocol/failure'
import { guard, release } from './orphan-guard'
import type { Coded, ReasonCode } from '../../../shared/model/reasons'

/** How to start `torus-lab` on this machine. */
export interface NodeProgram {
  readonly command: string
  readonly args: readonly string[]
  readonly env?: NodeJS.ProcessEnv
}

/** A ring that authenticates its nodes: the lab's credentials, and the addresses of nodes that can enroll others. */
export interface RingToEnter {
  nodes: readonly string[]
  token: string
  tls?: TlsMaterial | undefined
}

/** What a child gets through its standard input, because it is secret or has no command-line option. */
export interface ChildSecrets {
  /** How to enroll in a ring that requires it. */
  ring?: RingToEnter | undefined
  /** The passphrase of its data folder. */
  passphrase?: string | undefined
  /** The identity of the parent's ring. Without it, the node takes that of its contacts. */
  ringId?: string | undefined
  /** The ring's variant, which must apply from the node's first message. */
  variant?: RingVariant | undefined
}

export interface Listening {
  id: Id
  address: string
}

/** How many lines of stderr are retained to explain an exit. */
const LAST_LINES = 8
const MAX_LINE_CHARS = 500

export class NodeChild {
  /** The token for its observers, derived from a secret that the child and its parent share. */
  readonly token: string
  /** Resolves when the node can be observed. Rejects with LabFailure if the process exits first. */
  readonly listening: Promise<Listening>
  /** Resolves when the node is on the ring and serves; rejects like `listening`. */
  readonly running: Promise<void>
  /** Resolves to how the process ended: `exit code 1`, `SIGKILL`. */
  readonly ended: Promise<string>
  readonly #child: ChildProcess
  readonly #lines: string[] = []

  /** `secret` signs observer tokens; random by default. With `sharesTerminal`, a Ctrl+C there reaches the child too. */
  constructor(
    program: NodeProgram,
    args: readonly string[],
    secret = randomBytes(32).toString('base64url'),
    secrets: ChildSecrets = {},
    { sharesTerminal = true } = {}
  ) {
    this.token = mintToken(secret, 'admin')
    this.#child = spawn(program.command, [...program.args, 'node', '--json', '--observers', '-', ...args], {
      env: { ...process.env, ...program.env },
      stdio: ['pipe', 'pipe', 'pipe'],
      detached: !sharesTerminal && process.platform !== 'win32',
      windowsHide: true
    })
    const { stdin, stdout, stderr, pid = 0 } = this.#child
    guard(pid)
    // The child reads the secret from stdin, and treats the end of that pipe as its parent's exit.
    stdin?.on('error', () => undefined)
    const isPlain = Object.values(secrets).every((value) => value === undefined)
    stdin?.write(`${isPlain ? secret : JSON.stringify({ secret, ...secrets })}\n`)
    eachLine(stderr, (line) => this.#keep(line))
    this.ended = new Promise((resolve) => {
      this.#child.on('error', (cause) => {
        this.#keep(cause.message)
        resolve('failed to start')
      })
      // By `close`, its last output has been read.
      this.#child.on('close', (code, signal) => resolve(signal ?? `exit code ${code}`))
    })
    this.#child.on('exit', () => release(pid))
    const waitFor = (event: string): Promise<Listening> =>
      new Promise((resolve, reject) => {
        let reasonCode: ReasonCode | undefined
        eachLine(stdout, (line) => {
          const message = parseLine(line)
          if (message?.event === event) resolve(message)
          else if (message?.event === 'failed') reasonCode = message.reasonCode
        })
        void this.ended.then((how) => reject(new LabFailure('unavailable', this.why(how), { reasonCode })))
      })
    this.listening = waitFor('listening')
    this.running = waitFor('running').then(() => undefined)
    this.listening.catch(() => undefined)
    this.running.catch(() => undefined)
  }

  get pid(): number {
    return this.#child.pid ?? 0
  }

  /** Why it exited, with its last lines of stderr. */
  why(how: string): string {
    const last = this.#lines.length === 0 ? '' : `: ${this.#lines.join(' / ')}`
    return `process ended: ${how}${last}`
  }

  kill(): void {
    this.#child.kill('SIGKILL')
  }

  /** Pauses the process (SIGSTOP). Throws LabFailure if the platform cannot do that. */
  suspend(): void {
    if (process.platform === 'win32')
      throw new LabFailure('conflict', `process cannot be paused on Windows: ${this.pid}`)
    this.#child.kill('SIGSTOP')
  }

  /** Resumes the process (SIGCONT). */
  resume(): void {
    this.#child.kill('SIGCONT')
  }

  #keep(line: string): void {
    this.#lines.push(line.slice(0, MAX_LINE_CHARS))
    if (this.#lines.length > LAST_LINES) this.#lines.shift()
  }
}

type Notice = Listening & Coded & { event: string }

function parseLine(line: string): Notice | null {
  try {
    return JSON.parse(line) as Notice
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
