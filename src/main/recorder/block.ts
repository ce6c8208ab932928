/**
 * A stretch of the record that stands by itself: the state at its start, every batch after it, and every call between
 * nodes in columns. So any moment costs the opening of one block, and a record that is cut off is whole up to its last one.
 */
import { type LabEvent, type Recorded, TRAFFIC_TYPES } from '../../shared/events'
import type { LabState } from '../../shared/model'
import { CALL_BYTES, joinColumns, type RpcColumns, rpcEventAt } from '../../shared/recording/rpc-columns'
import type { Batch } from '../../shared/api/stream'
import { columnsFromBytes, columnsToBytes, pack, unpack, unpackLater } from './compression'

/**
 * How much of a stretch is kept: `whole`; `quiet`, without single calls, records and rounds; `coarse`, the state at its
 * start and the events, so that no story is cut but only that one moment can be shown.
 */
export type Detail = 'whole' | 'quiet' | 'coarse'

export interface Bounds {
  fromMs: number
  toMs: number
  /** Number of the last event before the block, and of the last one in it. */
  afterSeq: number
  lastSeq: number
}

/** What a block holds, opened. Batches of a `coarse` block hold events and nothing else. */
export interface OpenedBlock {
  checkpoint: LabState
  batches: Batch[]
  rpcs: RpcColumns | null
}

/** A block as readers see it, finished or still being written. */
export interface BlockPiece {
  readonly bounds: Readonly<Bounds>
  readonly detail: Detail
  /** Throws when its bytes are damaged. */
  open(): OpenedBlock
  /** The calls alone. Throws when their bytes are damaged. */
  calls(): RpcColumns | null
  /** The same, unpacked beside the event loop. Rejects when their bytes are damaged. */
  callsLater(): Promise<RpcColumns | null>
  /** Whether its text contains `part`; much cheaper than opening it. Rejects when its bytes are damaged. */
  mentions(part: string): Promise<boolean>
}

const COMMA = Buffer.from(',')
const END = Buffer.from(']}')

/** The block that is being written. */
export class BlockWriter implements BlockPiece {
  readonly bounds: Bounds
  readonly detail = 'whole'
  /** Characters of text so far, about its bytes. */
  size = 0
  /** The state at the start, as text. */
  readonly checkpoint: string
  /** As bytes: texts of this size that live for seconds would keep the garbage collector busy. */
  readonly #batches: Buffer[] = []
  readonly #columns: RpcColumns[] = []

  constructor(state: LabState) {
    this.checkpoint = JSON.stringify(state)
    this.bounds = { fromMs: state.atMs, toMs: state.atMs, afterSeq: state.seq, lastSeq: state.seq }
  }

  /** Takes a batch in, and the calls that ended since the one before. Returns what is kept of the batch, as text. */
  append(batch: Batch, calls: readonly RpcColumns[]): string {
    for (const columns of calls) this.#takeCalls(batch, columns)
    const text = JSON.stringify(calls.length === 0 ? batch : withoutCalls(batch))
    this.#batches.push(Buffer.from(text))
    this.size += text.length
    this.bounds.toMs = batch.atMs
    this.bounds.lastSeq = batch.lastSeq
    return text
  }

  /** The columns learn which event told of which call. */
  #takeCalls(batch: Batch, rpcs: RpcColumns): void {
    // Told in the order in which they ended, as the rows are.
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
    return { ...parse(this.#bytes().toString('utf8')), rpcs: this.#joined() }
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

  /** Ends the block. It can be opened at once; packing goes on beside the event loop. */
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

/** A finished block: bytes, packed soon after. */
export class Block implements BlockPiece {
  readonly bounds: Bounds
  readonly detail: Detail
  #body: Buffer
  #packedCalls: Buffer | null
  #isPacked: boolean
  /** Resolves when the block has been packed. */
  readonly packed: Promise<void>

  private constructor(bounds: Bounds, detail: Detail, body: Buffer, calls: Buffer | null, isPacked: boolean) {
    this.bounds = bounds
    this.detail = detail
    this.#body = body
    this.#packedCalls = calls
    this.#isPacked = isPacked
    this.packed = isPacked ? Promise.resolve() : this.#pack()
  }

  /** A block of plain bytes. */
  static of(bounds: Bounds, detail: Detail, body: Buffer, calls: Buffer | null): Block {
    return new Block(bounds, detail, body, calls, false)
  }

  /** A block that was packed before: read from a file. */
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

  /** The packed bytes, for a file. Call it when `packed` has resolved. */
  get parts(): { body: Buffer; calls: Buffer | null } {
    return { body: this.#body, calls: this.#packedCalls }
  }

  /** Throws when the bytes are damaged. */
  open(): OpenedBlock {
    return { ...parse(this.#plain(this.#body).toString('utf8')), rpcs: this.calls() }
  }

  /** The calls alone. Throws when their bytes are damaged. */
  calls(): RpcColumns | null {
    return this.#packedCalls === null ? null : columnsFromBytes(this.#plain(this.#packedCalls))
  }

  async callsLater(): Promise<RpcColumns | null> {
    return this.#packedCalls === null ? null : columnsFromBytes(await this.#plainLater(this.#packedCalls))
  }

  async mentions(part: string): Promise<boolean> {
    return (await this.#plainLater(this.#body)).includes(part)
  }

  #plain(bytes: Buffer): Buffer {
    return this.#isPacked ? unpack(bytes) : bytes
  }

  async #plainLater(bytes: Buffer): Promise<Buffer> {
    return this.#isPacked ? unpackLater(bytes) : bytes
  }

  /** The same stretch with less detail; itself where there is none to take away. */
  thinned(): Block {
    if (this.detail === 'coarse') return this
    const { checkpoint, batches } = this.open()
    const detail = this.detail === 'whole' ? 'quiet' : 'coarse'
    const kept = batches.map((batch) => (detail === 'quiet' ? withoutTraffic(batch) : eventsOnly(batch)))
    return Block.of(this.bounds, detail, Buffer.from(JSON.stringify({ checkpoint, batches: kept })), null)
  }
}

function parse(text: string): { checkpoint: LabState; batches: Batch[] } {
  return JSON.parse(text) as { checkpoint: LabState; batches: Batch[] }
}

const isNoCall = (event: Recorded): boolean => event.type !== 'rpc' || event.rpc === undefined
const withoutCalls = (batch: Batch): Batch => ({ ...batch, events: batch.events.filter(isNoCall) })

const isStory = (event: Recorded<LabEvent>): boolean => !TRAFFIC_TYPES.has(event.type)
const withoutTraffic = (batch: Batch): Batch => ({ ...batch, events: batch.events.filter(isStory) })

function eventsOnly({ kind, firstSeq, lastSeq, atMs, events, droppedPulses, rpcs }: Batch): Batch {
  const changes = { nodes: [], removedNodes: [], transfers: [], tasks: [] }
  return { kind, firstSeq, lastSeq, atMs, events: events.filter(isStory), droppedPulses, rpcs, ...changes }
}

/** The batches of an opened block with the calls that were told as events back in their places. */
export function wholeBatches({ batches, rpcs }: OpenedBlock): Batch[] {
  if (rpcs === null) return batches
  const told: Recorded<LabEvent>[] = []
  for (let row = 0; row < rpcs.seq.length; row++) if (rpcs.seq[row] !== 0) told.push(rpcEventAt(rpcs, row))
  told.sort((a, b) => a.seq - b.seq)
  let next = 0
  return batches.map((batch) => {
    const from = next
    while (next < told.length && (told[next] as Recorded).seq <= batch.lastSeq) next++
    if (next === from) return batch
    return { ...batch, events: [...batch.events, ...told.slice(from, next)].sort((a, b) => a.seq - b.seq) }
  })
}
