/**
 * What a process tells its observers: numbered batches, kept for a while, so that somebody whose line was cut goes on where it
 * was. The node never waits for an observer: what is too old is gone, and whoever comes too late is told how everything is now.
 */
import { randomUUID } from 'node:crypto'
import { columnsToBytes } from '../../recorder/compression'
import type { ObserveRequest__Output } from '../../rpc/generated/toruslab/ObserveRequest'
import type { Told } from '../../rpc/generated/toruslab/Told'
import type { Watching } from '../../rpc/server/observer-service'
import type { HostBatch } from '../protocol'

/** Batches are kept up to so many bytes of text and columns, and so long after the last observer went, ms. */
const KEPT_BYTES = 8 * 1024 * 1024
const KEPT_MS = 30_000
/** Changes of copies hold values, and travel in pieces that stay below the bound of a message. */
const PIECE_BYTES = 1024 * 1024

/** Stands before the batch whose `copyNews` it is a part of, in base64. */
export interface CopyPiece {
  copyPiece: string
}

export interface JournalOptions {
  /** Time of day at the zero of lab time, ms since 1970. */
  readonly zeroMs: number
  /** How everything is now; what changed until then has been added. */
  whole(): HostBatch
  now(): number
  maxBytes?: number
}

interface Kept {
  readonly number: number
  readonly message: Told
  readonly bytes: number
}

export class Journal {
  readonly run: string = randomUUID()
  readonly #options: JournalOptions
  readonly #observers = new Set<() => void>()
  #kept: Kept[] = []
  #keptBytes = 0
  #lastNumber = 0
  /** The last batch that an observer took; infinite while none has asked for the changes of copies. */
  #takenNumber = Infinity
  /** When the last observer went; nobody came yet at first. */
  #leftMs = -Infinity

  constructor(options: JournalOptions) {
    this.#options = options
  }

  /** Number of the last batch. */
  get number(): number {
    return this.#lastNumber
  }

  /** Takes a batch in. While nobody observes it is only counted. */
  add({ copyNews, ...batch }: HostBatch): void {
    if (copyNews !== undefined) {
      this.#takenNumber = Math.min(this.#takenNumber, this.#kept[0]?.number ?? this.#lastNumber)
      for (let at = 0; at < copyNews.length; at += PIECE_BYTES)
        this.#keep({ copyPiece: Buffer.from(copyNews.subarray(at, at + PIECE_BYTES)).toString('base64') })
    }
    this.#keep(batch)
  }

  #keep(batch: HostBatch | CopyPiece): void {
    this.#lastNumber++
    if (this.#observers.size === 0 && this.#options.now() - this.#leftMs > KEPT_MS) {
      this.#kept = []
      this.#keptBytes = 0
      return
    }
    const told = this.#tell(batch)
    const bytes = (told.changes as string).length + (told.calls as Uint8Array).length
    this.#kept.push({ number: this.#lastNumber, message: told, bytes })
    this.#keptBytes += bytes
    // An index that missed a change would be wrong for good.
    const mayGo = (): boolean => (this.#kept[0]?.number ?? Infinity) <= this.#takenNumber
    while (this.#keptBytes > (this.#options.maxBytes ?? KEPT_BYTES) && mayGo())
      this.#keptBytes -= this.#kept.shift()?.bytes ?? 0
    for (const wake of this.#observers) wake()
  }

  /** Somebody observes from now on; `wake` is called when there is something to take. */
  watch({ run, after }: ObserveRequest__Output, wake: () => void): Watching {
    // A number of another run, or of nobody's, says nothing here.
    let at = run === this.run && after <= this.#lastNumber ? after : null
    let isLooking = false
    const wakeUp = (): void => {
      // What a look at everything brings to light is in what the look gives.
      if (!isLooking) wake()
    }
    this.#observers.add(wakeUp)
    return {
      next: () => {
        isLooking = true
        const told = at === null || this.#isGone(at) ? this.#whole(at) : this.#after(at)
        isLooking = false
        if (told !== null) at = told.number as number
        if (this.#takenNumber !== Infinity) this.#takenNumber = Math.max(this.#takenNumber, at ?? 0)
        return told
      },
      end: () => {
        this.#observers.delete(wakeUp)
        this.#leftMs = this.#options.now()
      }
    }
  }

  /** Whether the batch after this one is not kept any more. */
  #isGone(at: number): boolean {
    return at < this.#lastNumber && (this.#kept[0]?.number ?? Infinity) > at + 1
  }

  #after(at: number): Told | null {
    const first = this.#kept[0]?.number ?? 0
    return at >= this.#lastNumber ? null : (this.#kept[at + 1 - first]?.message ?? null)
  }

  #whole(at: number | null): Told {
    // Looking adds what was waiting; its number is that of the last batch then.
    const batch = this.#options.whole()
    const missed = at === null ? 0 : this.#lastNumber - at
    return { ...this.#tell(batch), whole: true, missed }
  }

  #tell({ calls, ...changes }: Partial<HostBatch & CopyPiece>): Told {
    return {
      number: this.#lastNumber,
      run: this.run,
      zeroMs: this.#options.zeroMs,
      changes: JSON.stringify(changes),
      calls: calls === undefined ? NO_BYTES : columnsToBytes(calls)
    }
  }
}

const NO_BYTES = Buffer.alloc(0)
