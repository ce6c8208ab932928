/**
 * Tracks the commands that replace the ring and write its keys again. Meanwhile, an export would be partial and a write
 * could be undone, so both wait.
 */
import type { CommandName } from '../../../shared/api/contract'
import { LabFailure } from '../../host/protocol/failure'
import type { LabModel } from '../state/model'

/** A refill that starts no node and stores no key for this long has stalled, and nothing waits for it. */
const STALLED_MS = 10_000
/** How many finished refills are remembered, for exports of past moments. */
const MAX_SPANS = 100

const REPLACES: ReadonlySet<CommandName> = new Set(['snapshot.restore', 'fork.restore', 'lab.reopen', 'lab.reset'])
/** `key.stake` counts the keys that an import would overwrite. */
const WRITES: ReadonlySet<CommandName> = new Set([
  'key.put',
  'key.delete',
  'key.generate',
  'key.import',
  'key.stake',
  'load.start'
])

interface Refill {
  /** False for sample keys, which overwrite nothing. */
  readonly blocksWrites: boolean
  readonly fromMs: number
  toMs: number
}

export class Refills {
  readonly #model: LabModel
  readonly #running = new Set<Refill>()
  #finished: Refill[] = []
  readonly #waiters = new Set<() => void>()
  #progress = ''
  #progressMs = 0

  constructor(model: LabModel) {
    this.#model = model
    model.observe({ onHostBatch: () => this.#noteProgress() })
  }

  /** Runs a command. A write waits for the refills first, and is refused if one stalls. */
  during<T>(command: CommandName, request: object, work: () => Promise<T>): Promise<T> {
    if (REPLACES.has(command)) return this.#track(true, work)
    if ('sampleKeys' in request && command === 'lab.start' && request.sampleKeys !== 0) return this.#track(false, work)
    return WRITES.has(command) && this.#blocksWrites() ? this.#writeAfterRefills(work) : work()
  }

  /** Waits until no refill is running. Resolves to false if one stalls. */
  ended(): Promise<boolean> {
    return this.#waitWhile(() => this.#running.size > 0)
  }

  /** Whether a refill was running at a lab time. */
  wasRunningAt(atMs: number): boolean {
    return [...this.#finished, ...this.#running].some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs)
  }

  #blocksWrites(): boolean {
    return [...this.#running].some(({ blocksWrites }) => blocksWrites)
  }

  async #writeAfterRefills<T>(write: () => Promise<T>): Promise<T> {
    if (await this.#waitWhile(() => this.#blocksWrites())) return write()
    throw new LabFailure('conflict', 'lab is busy: the ring is still being restored')
  }

  async #track<T>(blocksWrites: boolean, work: () => Promise<T>): Promise<T> {
    const refill = { blocksWrites, fromMs: this.#model.atMs(), toMs: Infinity }
    if (this.#running.size === 0) this.#progressMs = refill.fromMs
    this.#running.add(refill)
    try {
      return await work()
    } finally {
      refill.toMs = this.#model.atMs()
      this.#running.delete(refill)
      this.#finished = [...this.#finished, refill].slice(-MAX_SPANS)
      for (const wake of [...this.#waiters]) wake()
    }
  }

  #noteProgress(): void {
    if (this.#running.size === 0) return
    const model = this.#model
    const progress = JSON.stringify([model.keys, model.nodes.size, model.live().length, model.starting.value])
    if (progress !== this.#progress) this.#progressMs = model.atMs()
    this.#progress = progress
  }

  async #waitWhile(isBusy: () => boolean): Promise<boolean> {
    while (isBusy()) {
      const leftMs = this.#progressMs + STALLED_MS - this.#model.atMs()
      if (leftMs < 1) return false
      await new Promise<void>((resolve) => {
        const wake = (): void => {
          cancel()
          this.#waiters.delete(wake)
          resolve()
        }
        const cancel = this.#model.timers.deadline(leftMs, wake)
        this.#waiters.add(wake)
      })
    }
    return true
  }
}
