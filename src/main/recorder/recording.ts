/**
 * The recording of a run: everything that the lab emitted, as far back as the memory budget allows. It stores the
 * batches that windows receive in self-contained blocks, and restores any moment with the same fold that builds the
 * live state. Over budget, old blocks first lose detail and are then dropped.
 */
import type { Recorded } from '../../shared/model/events'
import type { ComparedRecord } from '../../shared/recording/compare'
import { foldBatch } from '../../shared/model/lab-state'
import { decodeOlderRing, derivedAfter, type DerivedRing, NOTHING_DERIVED } from '../../shared/model/older-rings'
import { MAX_LOGGED_EVENTS, MAX_RECORDING_BYTES } from '../../shared/ring/limits'
import type { LabState } from '../../shared/model/types'
import type { RpcColumns } from '../../shared/recording/rpc-columns'
import type { Moment, RecordingInfo, RecordingSpan, Timeline } from '../../shared/recording/types'
import type { Batch } from '../../shared/model/schemas/stream'
import type { Searched } from './traces'
import type { RecordingSink } from './run-writer'
import { type BlockParts, lineOf } from './recording-lines'
import { mostNotable } from './notable-events'
import { TimelineWriter } from './timeline'
import { Block, BlockWriter, type OpenedBlock, type BlockPiece, wholeBatches } from './block'

export interface RecordingOptions {
  /** A block ends at this duration or size, because a seek has to open a whole block. */
  blockMs?: number
  blockBytes?: number
  /** The memory budget of the whole recording. */
  budgetBytes?: number
}

const DEFAULTS: Required<RecordingOptions> = {
  blockMs: 10_000,
  blockBytes: 512 * 1024,
  budgetBytes: MAX_RECORDING_BYTES
}
/** A large checkpoint is not repeated until changes of this multiple of its size have followed. */
const CHANGES_PER_CHECKPOINT = 4
/** The memory of a block's objects, besides its compressed bytes. */
const BLOCK_OVERHEAD_BYTES = 768
/** The size of the cache of opened blocks. Scrubbing along the timeline requests the same ones repeatedly. */
const OPENED = 16
/** The older marks of each kind in an excerpt. They outrank requests, so all of them would leave no room for any. */
const EXCERPT_MARKS = 200

export class Recording {
  readonly #options: Required<RecordingOptions>
  #blocks: Block[] = []
  #writer: BlockWriter | null = null
  /** The state after the last batch. */
  #state: LabState
  #opened: { piece: BlockPiece; lastSeq: number; toMs: number; opened: OpenedBlock }[] = []
  /** The size of the finished blocks when last counted. */
  #bytes = 0
  #rpcs = 0
  readonly #timeline: TimelineWriter
  /** For each block from a file, what the events before it tell of the ring. */
  readonly #derived = new Map<BlockPiece, DerivedRing>()
  /** Number of the next call. */
  #nextCall = 1
  /** The thinning in progress. Blocks are thinned one at a time, in the background. */
  #thinning: Promise<void> | null = null
  /** Receives a copy of everything, to store it outside this process. */
  #sink: RecordingSink | null = null
  /** The sink's number for the block that is being written. */
  #begun: number | null = null
  /** Passes finished blocks to the sink in order. */
  #handed: Promise<void> = Promise.resolve()

  constructor(state: LabState, options: RecordingOptions = {}) {
    this.#options = { ...DEFAULTS, ...options }
    this.#state = state
    this.#timeline = new TimelineWriter(state.load)
  }

  /** Restores a recording from blocks; it ends with the last one. Throws if there are none. */
  static ofBlocks(parts: readonly BlockParts[], before = NOTHING_DERIVED): Recording {
    const blocks = parts.map(({ bounds, detail, body, calls }) =>
      Block.ofPacked(bounds, detail, viewOf(body), calls === null ? null : viewOf(calls))
    )
    const [first] = blocks
    if (first === undefined) throw new Error('recording has no block')
    const recording = new Recording(first.open().checkpoint)
    recording.#blocks = blocks
    recording.#bytes = blocks.reduce((sum, block) => sum + block.bytes, 0)
    recording.#rpcs = parts.reduce((sum, { rpcs }) => sum + rpcs, 0)
    let derived = before
    for (const [i, { timeline }] of parts.entries()) {
      recording.#timeline.join(timeline)
      recording.#derived.set(blocks[i] as Block, derived)
      derived = derivedAfter(derived, timeline.events)
    }
    recording.#state = recording.at(Infinity).state
    return recording
  }

  /** The compressed blocks that overlap [fromMs, toMs], including the one being written. */
  async packed(fromMs: number, toMs: number): Promise<Block[]> {
    this.#close()
    const blocks = this.#blocks.filter(({ bounds }) => bounds.toMs >= fromMs && bounds.fromMs <= toMs)
    await Promise.all(blocks.map((block) => block.packed))
    return blocks
  }

  /** Copies existing and future blocks to `sink`; null stops that. Resolves when the previous sink has everything. */
  async keepIn(sink: RecordingSink | null): Promise<void> {
    this.#close()
    const handed = this.#handed
    const blocks = this.#blocks
    this.#sink = sink
    if (sink !== null) this.#handed = blocks.reduce((before, block) => handOver(before, sink, null, block), handed)
    await handed
  }

  /** Continues from a new state after a reset, which no batch describes. */
  begin(state: LabState): void {
    this.#close()
    this.#state = state
  }

  /** Appends a batch and all calls that ended since the previous one. */
  append(batch: Batch, calls: readonly RpcColumns[] = []): void {
    const { blockMs, blockBytes } = this.#options
    const writer = this.#writer
    const isFull =
      writer !== null &&
      (batch.atMs - writer.bounds.fromMs >= blockMs ||
        writer.size >= Math.max(blockBytes, writer.checkpoint.length * CHANGES_PER_CHECKPOINT))
    // A block's calls are numbered without gaps, and a new host restarts the numbering.
    const isOther = calls[0] !== undefined && calls[0].first !== this.#nextCall
    if (isFull || isOther) this.#close()
    for (const { first, atMs } of calls) this.#nextCall = first + atMs.length
    if (this.#writer === null) {
      this.#writer = new BlockWriter(this.#state)
      this.#begun = this.#sink?.begin(this.#writer.checkpoint) ?? null
    }
    const text = this.#writer.append(batch, calls)
    this.#sink?.add(text, calls)
    this.#state = foldBatch(this.#state, batch)
    this.#timeline.add(batch)
    for (const columns of calls) this.#rpcs += columns.atMs.length
  }

  #close(): void {
    if (this.#writer === null) return
    const block = this.#writer.close()
    this.#writer = null
    this.#blocks.push(block)
    const sink = this.#sink
    const begun = this.#begun
    if (sink !== null) this.#handed = handOver(this.#handed, sink, begun, block)
    void block.packed.then(() => this.#keepBudget())
  }

  /** Resolves when no block is being compressed or thinned. */
  async settled(): Promise<void> {
    await Promise.all(this.#blocks.map((block) => block.packed))
    while (this.#thinning !== null) await this.#thinning
  }

  #keepBudget(): void {
    this.#bytes = this.#blocks.reduce((sum, block) => sum + block.bytes, 0)
    const heldBytes = this.#bytes + this.#blocks.length * BLOCK_OVERHEAD_BYTES
    if (heldBytes <= this.#options.budgetBytes || this.#thinning !== null) return
    this.#thinning = this.#thin().finally(() => {
      this.#thinning = null
      this.#keepBudget()
    })
  }

  /** Reduces the detail of the oldest block that can be thinned, or else drops the oldest block. */
  async #thin(): Promise<void> {
    for (const detail of ['whole', 'quiet'] as const) {
      const at = this.#blocks.findIndex((block) => block.detail === detail)
      // The newer half keeps its calls; older blocks are made `coarse` first.
      if (at === -1 || (detail === 'whole' && at > this.#blocks.length / 2)) continue
      const thinned = (this.#blocks[at] as Block).thinned()
      await thinned.packed
      this.#blocks[at] = thinned
      return
    }
    this.#blocks.shift()
  }

  /** The timeline, with the last `events` events, and the last `marks` marks of each kind. */
  timeline(events: number, marks = 0): Timeline {
    return this.#timeline.read(events, marks)
  }

  /** The `lookup` events of the last requests before event `beforeSeq`, oldest first. */
  requests(beforeSeq?: number): Recorded[] {
    return this.#timeline.requests(beforeSeq)
  }

  get info(): RecordingInfo {
    const state = this.#state
    const writer = this.#writer
    const stretches = this.#spans
    const bytes = this.#bytes + (writer?.size ?? 0)
    const fromMs = stretches[0]?.fromMs ?? state.atMs
    const fromSeq = this.#pieces[0]?.bounds.afterSeq ?? state.seq
    return { fromMs, toMs: state.atMs, fromSeq, toSeq: state.seq, bytes, rpcs: this.#rpcs, stretches }
  }

  /** The level of detail over time, oldest first. Adjacent blocks with the same detail are merged. */
  get #spans(): RecordingSpan[] {
    const all: RecordingSpan[] = []
    for (const { bounds, detail } of this.#pieces) {
      const { fromMs, toMs } = bounds
      const last = all.at(-1)
      if (last?.detail === detail) last.toMs = toMs
      else all.push({ fromMs, toMs, detail })
    }
    return all
  }

  /** All blocks, oldest first, including the one being written. */
  get #pieces(): BlockPiece[] {
    return this.#writer === null ? this.#blocks : [...this.#blocks, this.#writer]
  }

  /** The lab's state at `atMs`, or the first state if `atMs` precedes the recording. */
  at(atMs: number): Moment {
    const piece = this.#lastPiece(({ bounds }) => bounds.fromMs <= atMs)
    return this.#moment(piece, (batch) => batch.atMs <= atMs)
  }

  /** The lab's state just after the batch that contains event `seq`. */
  atSeq(seq: number): Moment {
    const piece = this.#lastPiece(({ bounds }) => bounds.afterSeq <= seq)
    return this.#moment(piece, (batch) => batch.firstSeq <= seq)
  }

  /** The last block for which `begins` holds, or else the first block. */
  #lastPiece(begins: (piece: BlockPiece) => boolean): BlockPiece | undefined {
    return [...this.#pieces].reverse().find(begins) ?? this.#pieces[0]
  }

  #moment(piece: BlockPiece | undefined, isPast: (batch: Batch) => boolean): Moment {
    if (piece === undefined) return { state: this.#state, detail: 'whole' }
    const { checkpoint, batches } = this.#open(piece)
    let state = checkpoint
    if (piece.detail !== 'coarse') {
      for (const batch of batches) {
        if (!isPast(batch)) break
        state = foldBatch(state, batch)
      }
    }
    return { state, detail: piece.detail }
  }

  #open(piece: BlockPiece): OpenedBlock {
    const { lastSeq, toMs } = piece.bounds
    const known = this.#opened.find((one) => one.piece === piece && one.lastSeq === lastSeq && one.toMs === toMs)
    if (known !== undefined) return known.opened
    const opened = piece.open()
    decodeOlderRing(opened.checkpoint, opened.batches, this.#derived.get(piece) ?? NOTHING_DERIVED)
    this.#opened = [{ piece, lastSeq, toMs, opened }, ...this.#opened.filter((one) => one.piece !== piece)].slice(
      0,
      OPENED
    )
    return opened
  }

  /** The first `limit` batches in (afterMs, toMs], with their RPC events, for playing forward. */
  batches(afterMs: number, toMs: number, limit: number): Batch[] {
    const found: Batch[] = []
    for (const piece of this.#pieces) {
      if (found.length >= limit) break
      if (piece.bounds.toMs <= afterMs || piece.bounds.fromMs > toMs) continue
      found.push(...wholeBatches(this.#open(piece)).filter((batch) => batch.atMs > afterMs && batch.atMs <= toMs))
    }
    return found.slice(0, limit)
  }

  /** The last `limit` events before `beforeSeq`, oldest first, and the number of the oldest retained event. */
  page(beforeSeq: number, limit: number): { events: Recorded[]; oldestSeq: number } {
    const found: Recorded[][] = []
    let left = limit
    for (const piece of [...this.#pieces].reverse()) {
      if (left === 0) break
      if (piece.bounds.afterSeq + 1 >= beforeSeq) continue
      const events = wholeBatches(this.#open(piece)).flatMap(({ events: all }) =>
        all.filter(({ seq }) => seq < beforeSeq)
      )
      const last = events.slice(-left)
      left -= last.length
      found.push(last)
    }
    return { events: found.reverse().flat(), oldestSeq: this.#oldestSeq }
  }

  /** Like `page`, but reaches further back by leaving out routine events. */
  excerpt(beforeSeq: number, limit: number): Recorded[] {
    const { events: recent } = this.page(beforeSeq, limit)
    const firstSeq = recent[0]?.seq ?? beforeSeq
    const older = this.#timeline.events(MAX_LOGGED_EVENTS, EXCERPT_MARKS, beforeSeq).filter(({ seq }) => seq < firstSeq)
    return mostNotable([...older, ...recent], limit)
  }

  /** The blocks in the form that trace queries search, oldest first. */
  get searched(): Searched {
    return this.#pieces.map((piece) => ({
      bounds: piece.bounds,
      calls: () => piece.calls(),
      callsLater: () => piece.callsLater(),
      events: () => this.#open(piece).batches.flatMap(({ events }) => events),
      mentions: (part) => piece.mentions(part)
    }))
  }

  /** The recording in the form used to compare it with another. */
  get compared(): ComparedRecord {
    const { fromMs, toMs } = this.info
    const changesMs = this.#pieces.flatMap((piece) =>
      piece.detail === 'coarse'
        ? [piece.bounds.fromMs]
        : this.#open(piece)
            .batches.filter(isChange)
            .map(({ atMs }) => atMs)
    )
    return { fromMs, toMs, changesMs, at: this.#walk() }
  }

  /** Like `at`, for increasing times: each call folds only the batches since the previous one. */
  #walk(): (atMs: number) => LabState {
    let piece: BlockPiece | undefined
    let next = 0
    let state = this.#state
    return (atMs) => {
      const wanted = this.#lastPiece(({ bounds }) => bounds.fromMs <= atMs)
      if (wanted === undefined) return state
      if (wanted !== piece || atMs < state.atMs) {
        piece = wanted
        next = 0
        state = this.#open(piece).checkpoint
      }
      const batches = piece.detail === 'coarse' ? [] : this.#open(piece).batches
      for (let batch = batches[next]; batch !== undefined && batch.atMs <= atMs; batch = batches[++next])
        state = foldBatch(state, batch)
      return state
    }
  }

  get #oldestSeq(): number {
    const begun = this.#pieces.find(({ bounds }) => bounds.lastSeq > bounds.afterSeq)
    return begun === undefined ? 0 : begun.bounds.afterSeq + 1
  }

  /** The last `limit` calls that ended in (afterMs, toMs], oldest first, as row indices into their columns. */
  calls(afterMs: number, toMs: number, limit: number): { rpcs: RpcColumns; rows: number[] }[] {
    const found: { rpcs: RpcColumns; rows: number[] }[] = []
    let left = limit
    for (const piece of [...this.#pieces].reverse()) {
      if (left === 0) break
      if (piece.bounds.toMs <= afterMs || piece.bounds.fromMs > toMs) continue
      const { rpcs } = this.#open(piece)
      if (rpcs === null) continue
      const rows: number[] = []
      for (let row = rpcs.atMs.length - 1; row >= 0 && rows.length < left; row--) {
        const endedMs = rpcs.atMs[row] as number
        if (endedMs > afterMs && endedMs <= toMs) rows.push(row)
      }
      left -= rows.length
      found.push({ rpcs, rows: rows.reverse() })
    }
    return found.reverse()
  }
}

/** A Buffer over the same memory. */
const viewOf = ({ buffer, byteOffset, length }: Uint8Array): Buffer => Buffer.from(buffer, byteOffset, length)

/** Passes a block to the sink once it is compressed and the earlier blocks have been passed. */
async function handOver(before: Promise<void>, sink: RecordingSink, begun: number | null, block: Block): Promise<void> {
  await before
  await block.packed
  await sink.end(begun, lineOf(block))
}

/** Whether a batch changes more than rates and times. */
function isChange({ nodes, removedNodes, settings, keys, clock, faults }: Batch): boolean {
  return nodes.length + removedNodes.length > 0 || [settings, keys, clock, faults].some((part) => part !== undefined)
}
