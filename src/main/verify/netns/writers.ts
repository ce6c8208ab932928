/** Clients that write continuously, and a final check that no acknowledged write is lost. */
import { setTimeout as pause } from 'node:timers/promises'
import { RingClient } from '../../rpc/client/client'
import { ClosedLoop } from '../../scenario/load/closed-loop'
import { History } from '../../scenario/load/history'

const ANSWER_MS = 5000
const PAUSE_MS = 5

/** Each writer has its own keys, so the final values can be checked without a linearizability search. */
export class Writers {
  acknowledged = 0
  failed = 0
  readonly #addresses: () => readonly string[]
  readonly #history = new History()
  readonly #clients = new Map<string, RingClient>()
  readonly #loop = new ClosedLoop()

  /** `addresses` returns the nodes that requests may currently go to. */
  constructor(addresses: () => readonly string[]) {
    this.#addresses = addresses
  }

  start(writers: number, keysOfEach: number): void {
    this.#loop.start(writers, (writer, n) => this.#write(writer, n, keysOfEach))
  }

  async stop(): Promise<void> {
    this.#loop.stop()
    await this.#loop.ended()
  }

  /** Reads every key, retrying for up to `withinMs` each, and describes those that lack an acknowledged write. */
  async lost(withinMs: number): Promise<string[]> {
    const found: string[] = []
    for (const name of this.#history.keys()) {
      const writes = this.#history.of(name)
      const acknowledged = Number(writes.filter(({ endMs }) => endMs !== Infinity).at(-1)?.value ?? 0)
      const sent = Number(writes.at(-1)?.value)
      if (acknowledged === 0) continue
      const value = await this.#read(name, withinMs)
      // A failed write may still have been applied.
      if (!(value >= acknowledged && value <= sent))
        found.push(`${name}: ${Number.isNaN(value) ? 'no answer' : value}, acknowledged ${acknowledged}, sent ${sent}`)
    }
    return found
  }

  close(): void {
    for (const client of this.#clients.values()) client.close()
  }

  async #write(writer: number, n: number, keys: number): Promise<void> {
    const name = `machine-${writer}-${n % keys}`
    const end = this.#history.begin(name, performance.now())
    try {
      await this.#any(n + writer).put(name, Buffer.from(String(n)))
      end('write', String(n), performance.now())
      this.acknowledged++
    } catch {
      end('write', String(n), null)
      this.failed++
    }
    await pause(PAUSE_MS)
  }

  async #read(name: string, withinMs: number): Promise<number> {
    const endMs = performance.now() + withinMs
    for (let n = 0; performance.now() < endMs; n++) {
      try {
        const { found, value } = await this.#any(n).get(name)
        return found ? Number(Buffer.from(value).toString()) : 0
      } catch {
        await pause(50)
      }
    }
    return NaN
  }

  #any(n: number): RingClient {
    const addresses = this.#addresses()
    const address = addresses[n % addresses.length] as string
    const client = this.#clients.get(address) ?? new RingClient(address, { timeoutMs: ANSWER_MS })
    this.#clients.set(address, client)
    return client
  }
}
