/** A `torus-lab serve` process, measured from outside. */
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { CommandName, Request, Responses } from '../src/shared/api/contract'

export interface ServedLabOptions {
  /** The checkout whose build runs. Default: this one. */
  app?: string
  nodes: number
  /** Default: none. */
  sampleKeys?: number
  /** May write to the settings folder before the lab starts. */
  prepare?: (settings: string) => Promise<void>
}

export class ServedLab {
  readonly link: string
  readonly origin: string
  readonly #child: ChildProcess
  readonly #config: string
  readonly #token: string

  private constructor(child: ChildProcess, config: string, output: string) {
    this.#child = child
    this.#config = config
    this.link = /http:\/\/\S+token=\S+/.exec(output)?.[0] ?? ''
    this.origin = new URL(this.link).origin
    this.#token = /token:? ([\w-]{40,})/.exec(output)?.[1] ?? ''
  }

  /** Resolves when the nodes run and hold the sample keys. */
  static async start({ app, nodes, sampleKeys = 0, prepare }: ServedLabOptions): Promise<ServedLab> {
    const config = mkdtempSync(join(tmpdir(), 'torus-lab-bench-'))
    await prepare?.(join(config, 'torus-lab'))
    const ring = [`--nodes=${nodes}`, `--sample-keys=${sampleKeys}`]
    // The channel ends the lab when this process is gone.
    const child = spawn(process.execPath, ['out/main/cli.cjs', 'serve', '--no-open', '--port=0', ...ring], {
      cwd: app ?? join(__dirname, '..', '..'),
      env: { ...process.env, XDG_CONFIG_HOME: config },
      stdio: ['ignore', 'pipe', 'inherit', 'ipc']
    })
    let output = ''
    await new Promise<void>((started, failed) => {
      child.stdout?.on('data', (data: Buffer) => {
        output += String(data)
        if (/sample keys?\.|The lab is empty/.test(output)) started()
        const problem = /[^\n]*(did not start|are incomplete)[^\n]*/.exec(output)?.[0]
        if (problem !== undefined) failed(new Error(problem))
      })
      child.once('error', failed).once('exit', () => failed(new Error(`lab ended: ${output}`)))
    })
    return new ServedLab(child, config, output)
  }

  get processId(): number {
    return this.#child.pid ?? 0
  }

  /** Runs a command through the REST API. */
  async call<C extends CommandName>(command: C, request: Request<C>): Promise<Responses[C]> {
    const response = await fetch(`${this.origin}/api/lab/${command}`, {
      method: 'POST',
      headers: { authorization: `Bearer ${this.#token}`, 'content-type': 'application/json' },
      body: JSON.stringify(request)
    })
    if (!response.ok) throw new Error(`${command} failed: ${await response.text()}`)
    return (await response.json()) as Responses[C]
  }

  async stop(): Promise<void> {
    const ended = new Promise((resolve) => this.#child.once('exit', resolve))
    this.#child.kill('SIGTERM')
    await ended
    rmSync(this.#config, { recursive: true, force: true })
  }
}
