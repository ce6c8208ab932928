/**
 * Encodes the blocks of a recording: gzipped JSON and gzipped columns. Gzip has a checksum, so a flipped bit is
 * detected when its block is opened and does not affect other blocks.
 */
import { RPC_COLUMN_NAMES, RPC_COLUMNS, type RpcColumns } from '../../shared/recording/rpc-columns'
import { gunzip, gunzipSync, gzip, gzipParts, gzipSync } from '../util/bytes'
import { isPacingSuspended, paced } from '../util/pace'

/** The maximum size of a decompressed block. A larger one is damaged or malicious. */
const MAX_OPENED_BYTES = 512 * 1024 * 1024

/** Compresses off the event loop, except on virtual time, which would advance in the meantime. */
export async function pack(bytes: Uint8Array): Promise<Buffer> {
  const packed = isPacingSuspended() ? gzipSync(bytes) : await gzip(bytes)
  // The result is a view of zlib's much larger output buffer, which a stored block would keep alive.
  return Buffer.from(new Uint8Array(packed).buffer)
}

/** Compresses a text that is produced in parts. */
export function packParts(parts: Iterable<string>): Promise<Buffer> {
  return isPacingSuspended() ? pack(Buffer.from([...parts].join(''))) : gzipParts(paced(parts))
}

/** Decompresses. Throws if the bytes are damaged. */
export function unpack(packed: Uint8Array): Buffer {
  return gunzipSync(packed, MAX_OPENED_BYTES)
}

/** Like `unpack`, but off the event loop. */
export async function unpackLater(packed: Uint8Array): Promise<Buffer> {
  return isPacingSuspended() ? unpack(packed) : gunzip(packed, MAX_OPENED_BYTES)
}

/** Encodes columns: the length of a JSON header, the header, and each column padded to eight bytes. */
export function columnsToBytes(columns: RpcColumns): Buffer {
  const { first, nodes, methods, outcomes, atMs } = columns
  const head = Buffer.from(JSON.stringify({ first, nodes, methods, outcomes, count: atMs.length }))
  const size = Buffer.alloc(4)
  size.writeUInt32LE(head.length)
  const parts: Uint8Array[] = [size, head, padding(4 + head.length)]
  for (const name of RPC_COLUMN_NAMES) {
    const column = columns[name]
    const { buffer, byteOffset, byteLength } = column instanceof Float32Array ? bitsOf(column) : column
    parts.push(new Uint8Array(buffer, byteOffset, byteLength), padding(byteLength))
  }
  return Buffer.concat(parts)
}

const NAN_BITS = 0x7fc0_0000

/** V8 gives NaN other bits once it has optimized the code that stores it, and one seed must always give the same bytes. */
function bitsOf(times: Float32Array): Uint32Array {
  const bits = new Uint32Array(times.slice().buffer)
  for (let row = 0; row < times.length; row++) if (Number.isNaN(times[row])) bits[row] = NAN_BITS
  return bits
}

/** Decodes columns. Throws if the bytes are truncated. */
export function columnsFromBytes(bytes: Buffer): RpcColumns {
  const headEnd = 4 + bytes.readUInt32LE(0)
  const head = JSON.parse(bytes.toString('utf8', 4, headEnd)) as Omit<RpcColumns, keyof typeof RPC_COLUMNS> & {
    count: number
  }
  let at = padded(headEnd)
  const column = (name: keyof typeof RPC_COLUMNS): RpcColumns[typeof name] => {
    const Column = RPC_COLUMNS[name]
    const byteLength = head.count * Column.BYTES_PER_ELEMENT
    if (at + byteLength > bytes.length) throw new Error(`column is cut off: ${name}`)
    // Copy, because a typed array must be aligned to its element size.
    const values = new Column(Uint8Array.prototype.slice.call(bytes, at, at + byteLength).buffer)
    at = padded(at + byteLength)
    return values
  }
  const columns = Object.fromEntries(RPC_COLUMN_NAMES.map((name) => [name, column(name)]))
  const { first, nodes, methods, outcomes } = head
  return { first, nodes, methods, outcomes, ...columns } as unknown as RpcColumns
}

const padded = (length: number): number => Math.ceil(length / 8) * 8
const padding = (length: number): Uint8Array => new Uint8Array(padded(length) - length)
