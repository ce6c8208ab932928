/** Clients that write all the while, and what each key must hold in the end. */
import { setTimeout as pause } from 'node:timers/promises'
import { RingClient } from '../../rpc/client/client'

interface Key {
  /** The newest value that the ring acknowledged, and the newest that it was asked to keep. */
  acknowledged: number
  asked: number
}

const ANSWER_MS = 5000
const PAUSE_MS = 5

/** Each writer has its own keys: what is right in the end needs no history. */
export class Writers {
  acknowledged = 0
  failed = 0
  readonly #addresses: () => readonly string[]
  readonly #keys = new Map<string, Key>()
  readonly #clients = new Map<string, RingClient>()
  #running: Promise<void>[] = []
  #stopped = false

  /** `addresses`: the nodes that are asked, as they are at the moment. */
  constructor(addresses: () => readonly string[]) {
    this.#addresses = addresses
  }

  start(writers: number, keysOfEach: number): void {
    this.#running = Array.from({ length: writers }, (_, i) => this.#write(i, keysOfEach))
  }

  async stop(): Promise<void> {
    this.#stopped = true
    await Promise.all(this.#running)
  }

  /** Reads every key until it answers, for at most `withinMs` each, and says which lack what was acknowledged. */
  async lost(withinMs: number): Promise<string[]> {
    const found: string[] = []
    for (const [name, { acknowledged, asked }] of this.#keys) {
      if (acknowledged === 0) continue
      const value = await this.#read(name, withinMs)
      // A write that failed may have been kept all the same.
      if (!(value >= acknowledged && value <= asked))
        found.push(
          `${name}: ${Number.isNaN(value) ? 'no answer' : value}, acknowledged ${acknowledged}, asked ${asked}`
        )
    }
    return found
  }

  close(): void {
    for (const client of this.#clients.values()) client.close()
  }

  async #write(writer: number, keys: number): Promise<void> {
    for (let n = 1; !this.#stopped; n++) {
      const name = `machine-${writer}-${n % keys}`
      const key = this.#keys.get(name) ?? { acknowledged: 0, asked: 0 }
      this.#keys.set(name, key)
      key.asked = n
      try {
        await this.#any(n + writer).put(name, Buffer.from(String(n)))
        key.acknowledged = n
        this.acknowledged++
      } catch {
        this.failed++
      }
      await pause(PAUSE_MS)
    }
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
