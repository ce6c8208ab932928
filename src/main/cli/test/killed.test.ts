/**
 * Kills a node with a data folder while clients write. Every acknowledged write must be there after a restart, with no
 * errors. For a longer run: `TORUS_LAB_KILLS=20 TORUS_LAB_WRITES=10000 npx vitest run
 * src/main/cli/test/killed.test.ts`.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { RingClient } from '../../rpc/client/client'
import { buildCli } from './built-cli'

const KILLS = Number(process.env['TORUS_LAB_KILLS'] ?? 2)
const WRITES = Number(process.env['TORUS_LAB_WRITES'] ?? 200)
/** A long run may exceed the default test timeout. */
const TIMEOUT_MS = 180_000 + 500 * WRITES
/** Concurrent requests. */
const AT_ONCE = 16

let outDir: string
beforeAll(async () => {
  outDir = await buildCli()
})
const started: ChildProcess[] = []
afterAll(async () => {
  for (const child of started) child.kill('SIGKILL')
  await rm(outDir, { recursive: true, force: true })
})

interface Running {
  readonly client: RingClient
  /** Kills the process. Resolves to its error output. */
  kill(): Promise<string>
}

async function start(): Promise<Running> {
  const args = ['node', '--json', '--replicas', '1', '--data', join(outDir, 'data')]
  const child = spawn(process.execPath, [join(outDir, 'cli.cjs'), ...args], { stdio: ['ignore', 'pipe', 'pipe'] })
  started.push(child)
  const ended = new Promise((resolve) => child.once('close', resolve))
  let complaints = ''
  child.stderr.on('data', (chunk) => (complaints += String(chunk)))
  for await (const line of createInterface(child.stdout)) {
    const { event, address } = JSON.parse(line) as { event: string; address: string }
    if (event !== 'running') continue
    const client = new RingClient(address)
    const kill = async (): Promise<string> => {
      child.kill('SIGKILL')
      await ended
      client.close()
      return complaints
    }
    return { client, kill }
  }
  throw new Error(`node ended: ${complaints}`)
}

test(
  `no acknowledged write is lost when a node is killed ${KILLS} times in ${WRITES} writes`,
  async () => {
    const acknowledged = new Map<string, number>()
    let next = 0
    /** Reads back every write acknowledged so far. */
    const expectAll = async ({ client }: Running): Promise<void> => {
      const keys = [...acknowledged]
      const lost: string[] = []
      const read = async (): Promise<void> => {
        for (let one = keys.pop(); one !== undefined; one = keys.pop()) {
          const { found, value } = await client.get(one[0])
          // A write that was not acknowledged may have come after it.
          if (!found || Number(Buffer.from(value).toString()) < one[1]) lost.push(one[0])
        }
      }
      await Promise.all(Array.from({ length: AT_ONCE }, read))
      expect(lost).toEqual([])
    }
    for (let kill = 0; kill < KILLS; kill++) {
      const node = await start()
      await expectAll(node)
      const last = next + Math.ceil((WRITES / KILLS) * (0.5 + ((kill * 0.618) % 1)))
      let killed: Promise<string> | null = null
      const write = async (writer: number): Promise<void> => {
        while (killed === null) {
          const number = next++
          // Each writer has its own keys, so its last write is the newest. Some keys are overwritten repeatedly.
          const key = `key-${writer}-${number % 2 === 0 ? number : number % 7}`
          try {
            await node.client.put(key, Buffer.from(String(number).padStart(1 + (number % 500), '0')))
            acknowledged.set(key, number)
          } catch (cause) {
            if (killed === null) throw cause
          }
          if (number >= last) killed ??= node.kill()
        }
      }
      await Promise.all(Array.from({ length: AT_ONCE }, (_, writer) => write(writer)))
      expect(await killed).toBe('')
    }
    const node = await start()
    await expectAll(node)
    expect(await node.kill()).toBe('')
    expect(acknowledged.size).toBeGreaterThan(WRITES / 4)
  },
  TIMEOUT_MS
)
