/**
 * A block is a self-contained span of a recording: a checkpoint of the state, the batches after it, and all RPCs in
 * columns. Seeking to any moment opens only one block, and a truncated recording is intact up to its last block.
 */
import { type LabEvent, type Recorded, TRAFFIC_TYPES } from '../../shared/model/events'
import type { LabState } from '../../shared/model/types'
import { CALL_BYTES, joinColumns, type RpcColumns, rpcEventAt } from '../../shared/recording/rpc-columns'
import type { Batch } from '../../shared/model/schemas/stream'
import { columnsFromBytes, columnsToBytes, pack, unpack, unpackLater } from './compression'
import { decodeOlderTexts } from '../../shared/model/older-texts'

/**
 * How much of a span is retained. `whole`: everything. `quiet`: no individual calls, records or rounds. `coarse`: only
 * the checkpoint and the events, so the log is complete but only one moment can be shown.
 */
export type Detail = 'whole' | 'quiet' | 'coarse'

export interface Bounds {
  fromMs: number
  toMs: number
  /** The sequence numbers of the last event before the block and of the last one in it. */
  afterSeq: number
  lastSeq: number
}

/** The decoded content of a block. The batches of a `coarse` block hold only events. */
export interface OpenedBlock {
  checkpoint: LabState
  batches: Batch[]
  rpcs: RpcColumns | null
}

/** A reader's view of a block, finished or still being written. */
export interface BlockPiece {
  readonly bounds: Readonly<Bounds>
  readonly detail: Detail
  /** Throws if the bytes are damaged. */
  open(): OpenedBlock
  /** Decodes only the calls. Throws if their bytes are damaged. */
  calls(): RpcColumns | null
  /** Like `calls`, but decompresses off the event loop. */
  callsLater(): Promise<RpcColumns | null>
  /** Whether the text contains `part`; much cheaper than `open`. Rejects if the bytes are damaged. */
  mentions(part: string): Promise<boolean>
}

const COMMA = Buffer.from(',')
const END = Buffer.from(']}')
const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** The block that is being written. */
export class BlockWriter implements BlockPiece {
  readonly bounds: Bounds
  readonly detail = 'whole'
  /** The approximate size so far, in bytes. */
  size = 0
  /** The state at the start, as JSON. */
  readonly checkpoint: string
  /**
   * Bytes, because strings of this size that live for seconds would burden the garbage collector. Not Buffers, each of
   * which would keep a whole pool of old messages alive.
   */
  readonly #batches: Uint8Array[] = []
  readonly #columns: RpcColumns[] = []
  /** What readers have parsed so far. The block changes many times a second, and each reader would parse all of it. */
  #parsed: Omit<OpenedBlock, 'rpcs'> | null = null

  constructor(state: LabState) {
    this.checkpoint = JSON.stringify(state)
    this.bounds = { fromMs: state.atMs, toMs: state.atMs, afterSeq: state.seq, lastSeq: state.seq }
  }

  /** Appends a batch and the calls that ended since the previous one. Returns the stored form of the batch, as JSON. */
  append(batch: Batch, calls: readonly RpcColumns[]): string {
    for (const columns of calls) this.#takeCalls(batch, columns)
    const text = JSON.stringify(calls.length === 0 ? batch : withoutCalls(batch))
    this.#batches.push(encoder.encode(text))
    this.size += text.length
    this.bounds.toMs = batch.atMs
    this.bounds.lastSeq = batch.lastSeq
    return text
  }

  /** Stores the calls, and links each row to the event that reported it. */
  #takeCalls(batch: Batch, rpcs: RpcColumns): void {
    // Events and rows are both in order of completion.
    let row = 0
    for (const event of batch.events) {
      if (event.type !== 'rpc' || event.rpc === undefined) continue
      const found = rpcs.rpc.indexOf(event.rpc, row)
      if (found === -1) continue
      rpcs.seq[found] = event.seq
      rpcs.atMs[found] = event.atMs
      row = found + 1
    }
    this.#columns.push(rpcs)
    this.size += rpcs.atMs.length * CALL_BYTES
  }

  open(): OpenedBlock {
    const { checkpoint, batches } = this.#parsed ?? { checkpoint: JSON.parse(this.checkpoint) as LabState, batches: [] }
    const later = this.#batches.slice(batches.length).map((bytes) => JSON.parse(decoder.decode(bytes)) as Batch)
    this.#parsed = { checkpoint, batches: [...batches, ...later] }
    return { ...this.#parsed, rpcs: this.#joined() }
  }

  calls(): RpcColumns | null {
    return this.#joined()
  }

  async callsLater(): Promise<RpcColumns | null> {
    return this.#joined()
  }

  async mentions(part: string): Promise<boolean> {
    return this.#bytes().includes(part)
  }

  /** Finishes the block. It can be opened at once, while compression runs off the event loop. */
  close(): Block {
    const rpcs = this.#joined()
    return Block.of(this.bounds, 'whole', this.#bytes(), rpcs === null ? null : columnsToBytes(rpcs))
  }

  #joined(): RpcColumns | null {
    return this.#columns.length === 0 ? null : joinColumns(this.#columns)
  }

  #bytes(): Buffer {
    const batches = this.#batches.flatMap((batch, i) => (i === 0 ? [batch] : [COMMA, batch]))
    return Buffer.concat([Buffer.from(`{"checkpoint":${this.checkpoint},"batches":[`), ...batches, END])
  }
}

/** A finished block, compressed in the background. */
export class Block implements BlockPiece {
  readonly bounds: Bounds
  readonly detail: Detail
  #body: Buffer
  #packedCalls: Buffer | null
  #isPacked: boolean
  /** Resolves when the block has been compressed. */
  readonly packed: Promise<void>

  private constructor(bounds: Bounds, detail: Detail, body: Buffer, calls: Buffer | null, isPacked: boolean) {
    this.bounds = bounds
    this.detail = detail
    this.#body = body
    this.#packedCalls = calls
    this.#isPacked = isPacked
    this.packed = isPacked ? Promise.resolve() : this.#pack()
  }

  /** Creates a block from uncompressed bytes. */
  static of(bounds: Bounds, detail: Detail, body: Buffer, calls: Buffer | null): Block {
    return new Block(bounds, detail, body, calls, false)
  }

  /** Creates a block from compressed bytes, as read from a file. */
  static ofPacked(bounds: Bounds, detail: Detail, body: Buffer, calls: Buffer | null): Block {
    return new Block(bounds, detail, body, calls, true)
  }

  async #pack(): Promise<void> {
    const [body, calls] = await Promise.all([
      pack(this.#body),
      this.#packedCalls === null ? null : pack(this.#packedCalls)
    ])
    this.#body = body
    this.#packedCalls = calls
    this.#isPacked = true
  }

  get bytes(): number {
    return this.#body.length + (this.#packedCalls?.length ?? 0)
  }

  /** The compressed bytes, for a file. Valid once `packed` has resolved. */
  get parts(): { body: Buffer; calls: Buffer | null } {
    return { body: this.#body, calls: this.#packedCalls }
  }

  open(): OpenedBlock {
    return { ...parse(this.#unpacked(this.#body).toString('utf8')), rpcs: this.calls() }
  }

  calls(): RpcColumns | null {
    return this.#packedCalls === null ? null : columnsFromBytes(this.#unpacked(this.#packedCalls))
  }

  async callsLater(): Promise<RpcColumns | null> {
    return this.#packedCalls === null ? null : columnsFromBytes(await this.#unpackedLater(this.#packedCalls))
  }

  async mentions(part: string): Promise<boolean> {
    return (await this.#unpackedLater(this.#body)).includes(part)
  }

  #unpacked(bytes: Buffer): Buffer {
    return this.#isPacked ? unpack(bytes) : bytes
  }

  async #unpackedLater(bytes: Buffer): Promise<Buffer> {
    return this.#isPacked ? unpackLater(bytes) : bytes
  }

  /** The same span at the next lower level of detail; this block if it is already `coarse`. */
  thinned(): Block {
    if (this.detail === 'coarse') return this
    const { checkpoint, batches } = this.open()
    const detail = this.detail === 'whole' ? 'quiet' : 'coarse'
    const thinned = batches.map((batch) => (detail === 'quiet' ? withoutTraffic(batch) : eventsOnly(batch)))
    return Block.of(this.bounds, detail, Buffer.from(JSON.stringify({ checkpoint, batches: thinned })), null)
  }
}

function parse(text: string): { checkpoint: LabState; batches: Batch[] } {
  const parsed = JSON.parse(text) as { checkpoint: LabState; batches: Batch[] }
  for (const changes of [parsed.checkpoint, ...parsed.batches]) decodeOlderTexts(changes)
  return parsed
}

const isNoCall = (event: Recorded): boolean => event.type !== 'rpc' || event.rpc === undefined
const withoutCalls = (batch: Batch): Batch => ({ ...batch, events: batch.events.filter(isNoCall) })

const isNotTraffic = (event: Recorded<LabEvent>): boolean => !TRAFFIC_TYPES.has(event.type)
const withoutTraffic = (batch: Batch): Batch => ({ ...batch, events: batch.events.filter(isNotTraffic) })

function eventsOnly({ kind, firstSeq, lastSeq, atMs, events, droppedPulses, rpcs }: Batch): Batch {
  const changes = { nodes: [], removedNodes: [], transfers: [], tasks: [] }
  return {
    kind,
    firstSeq,
    lastSeq,
    atMs,
    events: events.filter(isNotTraffic),
    droppedPulses,
    rpcs,
    ...changes
  }
}

/** The batches of an opened block, with their RPC events restored from the columns. */
export function wholeBatches({ batches, rpcs }: OpenedBlock): Batch[] {
  if (rpcs === null) return batches
  const rpcEvents: Recorded<LabEvent>[] = []
  for (let row = 0; row < rpcs.seq.length; row++) if (rpcs.seq[row] !== 0) rpcEvents.push(rpcEventAt(rpcs, row))
  rpcEvents.sort((a, b) => a.seq - b.seq)
  let next = 0
  return batches.map((batch) => {
    const from = next
    while (next < rpcEvents.length && (rpcEvents[next] as Recorded).seq <= batch.lastSeq) next++
    if (next === from) return batch
    return { ...batch, events: [...batch.events, ...rpcEvents.slice(from, next)].sort((a, b) => a.seq - b.seq) }
  })
}
