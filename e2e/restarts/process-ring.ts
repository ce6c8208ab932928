/** A ring of `torus-lab node` processes at fixed addresses, which a test stops and starts as an operator would. */
import { randomInt } from 'node:crypto'
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, vi } from 'vitest'
import { NodeTarget } from '../../src/main/cli/target/node-target'
import type { RingStatus } from '../../src/main/cli/target/target'
import { RingClient } from '../../src/main/rpc/client/client'
import { ObserverClient } from '../../src/main/rpc/client/observer-client'
import { Credentials } from '../../src/main/rpc/security/credentials'
import { mintToken } from '../../src/main/rpc/security/ring-token'
import { SPACE_160 } from '../../src/shared/ring/ids'
import type { NodeView } from '../../src/shared/model/types'
import { ROOT, type Running, startProgram } from '../harness/process'

export const CLI = join(ROOT, 'out/main/cli.cjs')
export const SECRET = 'the-secret-of-the-observers-of-this-test'
/** Longer than a node's own deadline for a request, so that its refusal arrives on a busy machine too. */
const CALL_MS = 15_000
const POLL = { interval: 100 }

export type Signal = 'SIGINT' | 'SIGTERM' | 'SIGKILL'

/**
 * A port that no other socket gets while its node is down: it is below the ephemeral range, and test files that run in
 * parallel draw from separate blocks.
 */
async function fixedPort(taken: readonly Member[]): Promise<number> {
  const first = 20_000 + (Number(process.env['VITEST_POOL_ID'] ?? 0) % 120) * 100
  for (;;) {
    const port = randomInt(first, first + 100)
    const isFree = await new Promise((resolve) => {
      const server = createServer().on('error', () => resolve(false))
      server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
    })
    if (isFree && !taken.some(({ address }) => address.endsWith(`:${port}`))) return port
  }
}

/** Runs a command of `torus-lab` to its end. */
export async function runCli(...args: string[]): Promise<{ code: unknown; output: string }> {
  const command = startProgram(process.execPath, [CLI, ...args])
  return { code: await command.ended, output: command.output() }
}

/** Whether the node passes the health check of Compose. */
export async function isReady({ address }: Member): Promise<boolean> {
  return (await startProgram(process.execPath, [join(ROOT, 'resources/kubernetes/health.mjs'), address]).ended) === 0
}

/** The arguments of the last `gone` command that a text suggests. */
export const goneIn = (text: string): string[] => [...text.matchAll(/"torus-lab (gone [^"]+)"/g)].at(-1)![1]!.split(' ')

export class Member {
  readonly address: string
  readonly folder: string
  /** The arguments of its original command. */
  readonly args: string[]
  #running: Running | null = null

  constructor(address: string, folder: string, args: string[]) {
    this.address = address
    this.folder = folder
    this.args = args
  }

  /** What its latest process has printed. */
  get log(): string {
    return this.#running?.output() ?? ''
  }

  /** Resolves to the exit code of its latest process. */
  get ended(): Promise<unknown> {
    return Promise.resolve(this.#running?.ended)
  }

  /** Runs its command, and resolves when it serves, or waits for other nodes. Rejects with its output if it exits. */
  async start(args = this.args): Promise<void> {
    this.#running = startProgram(process.execPath, [CLI, 'node', ...args])
    await this.#running.prints(/Press Ctrl\+C|The ring is restarting|not served until|cannot join its ring/)
  }

  /** Its original command with another data folder. */
  argsWith(folder: string): string[] {
    return this.args.map((arg) => (arg === this.folder ? folder : arg))
  }

  async stop(signal: Signal): Promise<void> {
    this.#running?.child.kill(signal)
    await this.#running?.ended
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#running?.child.kill(signal)
  }

  loseFolder(): void {
    rmSync(this.folder, { recursive: true, force: true })
  }

  backUp(): void {
    cpSync(this.folder, `${this.folder}.backup`, { recursive: true })
  }

  restoreBackup(): void {
    this.loseFolder()
    cpSync(`${this.folder}.backup`, this.folder, { recursive: true })
  }

  async call<T>(work: (client: RingClient) => Promise<T>): Promise<T> {
    const client = new RingClient(this.address, { timeoutMs: CALL_MS })
    return work(client).finally(() => client.close())
  }

  status(): Promise<RingStatus> {
    return this.call((client) => new NodeTarget(client, SPACE_160, Credentials.none).status())
  }

  /** The views that it coordinates. */
  async views(): Promise<NonNullable<NodeView['views']>> {
    const client = new ObserverClient(this.address, Credentials.showing(mintToken(SECRET, 'observer')))
    const { value } = await client.call('views', '{}', 5000).finally(() => client.close())
    return (JSON.parse(value) as { nodes: NodeView[] }).nodes[0]?.views ?? []
  }
}

export class ProcessRing {
  readonly members: Member[] = []
  /** What a read of each key must return; null for a deleted key. */
  readonly written = new Map<string, string | null>()
  #rounds = 0

  /** Starts `size` nodes with three copies. All but the first have `--join` with the first one's address. */
  static async start(size: number, hasFolders: boolean): Promise<ProcessRing> {
    const ring = new ProcessRing()
    const { members } = ring
    const parent = mkdtempSync(join(tmpdir(), 'torus-lab-restarts-'))
    onTestFinished(async ({ task }) => {
      await Promise.all(members.map((member) => member.stop('SIGKILL')))
      rmSync(parent, { recursive: true, force: true })
      if (task.result?.state === 'fail') for (const { address, log } of members) console.error(`${address}:\n${log}`)
    })
    writeFileSync(join(parent, 'secret'), SECRET, { mode: 0o600 })
    for (let i = 0; i < size; i++) {
      const [address, folder] = [`127.0.0.1:${await fixedPort(members)}`, join(parent, `node-${i}`)]
      const data = hasFolders ? ['--data', folder] : []
      const contact = i === 0 ? [] : ['--join', ring.first.address]
      const args = ['--listen', address, '--observers', join(parent, 'secret'), ...data, ...contact]
      members.push(new Member(address, folder, args))
    }
    for (const member of members) await member.start()
    await ring.settled()
    return ring
  }

  get first(): Member {
    return this.members[0] as Member
  }

  /** Waits until each of `members` reports a healthy ring of exactly these nodes, and every range has all its copies. */
  async settled(members: readonly Member[] = this.members): Promise<void> {
    const addresses = members.map(({ address }) => address).sort()
    await vi.waitFor(async () => {
      const running = await Promise.all(members.map((member) => member.call((client) => client.ping())))
      const incarnations = new Set(running.map((node) => node.life))
      for (const member of members) {
        const { ok, nodes } = await member.status()
        expect({ ok, at: nodes.map(({ address }) => address).sort() }, JSON.stringify(nodes)).toEqual({
          ok: true,
          at: addresses
        })
        const views = await member.views()
        const replicas = views.map(
          (view) => view.state === 'serving' && view.members.filter((member) => incarnations.has(member.life)).length
        )
        expect(new Set(replicas)).toEqual(new Set([Math.min(3, members.length)]))
      }
    }, POLL)
  }

  /** Adds twelve keys, and overwrites and deletes three each of the previous call's. */
  async write(through: Member): Promise<void> {
    const round = ++this.#rounds
    const changes = Array.from({ length: 12 }, (_, i): [string, string | null] => [`key-${round}-${i}`, 'first'])
    for (let i = 0; i < 6 && round > 1; i++) changes.push([`key-${round - 1}-${i}`, i < 3 ? 'second' : null])
    await through.call(async (client) => {
      for (const [key, value] of changes) {
        // A ring that has just changed may ask the client to retry.
        await vi.waitFor<unknown>(
          () => (value === null ? client.delete(key) : client.put(key, Buffer.from(value))),
          POLL
        )
        this.written.set(key, value)
      }
    })
  }

  /** What reads of the written keys return through one node. */
  read(through: Member): Promise<Map<string, string | null>> {
    return through.call(async (client) => {
      const read = async (key: string): Promise<[string, string | null]> => {
        const { found, value } = await vi.waitFor(() => client.get(key), POLL)
        return [key, found ? Buffer.from(value).toString() : null]
      }
      return new Map(await Promise.all([...this.written.keys()].map(read)))
    })
  }

  /** Expects one ring, in which every node reads every write. Records from a folder may still be on their way. */
  async expectWhole(): Promise<void> {
    await this.settled()
    for (const member of this.members) await expect.poll(() => this.read(member), POLL).toEqual(this.written)
  }
}
