/** LevelDB's checksum (masked CRC-32C), and single-byte error correction based on it. */

const TABLE = new Uint32Array(256)
/** Maps the high byte of a table entry to its index. The high bytes are all distinct. */
const BY_FIRST = new Uint8Array(256)
for (let i = 0; i < 256; i++) {
  let entry = i
  for (let bit = 0; bit < 8; bit++) entry = entry & 1 ? (entry >>> 1) ^ 0x82f63b78 : entry >>> 1
  TABLE[i] = entry
  BY_FIRST[entry >>> 24] = i
}

/** The CRC state after one more byte. The initial state is `CRC_START`. */
export function crcStep(state: number, byte: number): number {
  return TABLE[(state ^ byte) & 0xff]! ^ (state >>> 8)
}

export const CRC_START = 0xffffffff

/** The checksum as LevelDB stores it, for a final state. */
export function maskedCrc(state: number): number {
  const crc = ~state
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0
}

export function crcOf(bytes: Uint8Array, from: number, to: number): number {
  let state = CRC_START
  for (let i = from; i < to; i++) state = TABLE[(state ^ bytes[i]!) & 0xff]! ^ (state >>> 8)
  return maskedCrc(state)
}

/**
 * Corrects one damaged byte in `bytes` between `from` and `to`, or in the masked checksum at `crcAt`. Returns whether
 * it succeeded. Heavier damage is miscorrected in at most 1 of 500 cases, so readers verify their own checksums.
 */
export function repairByte(bytes: Buffer, from: number, to: number, crcAt: number): boolean {
  const actual = crcOf(bytes, from, to)
  const stored = bytes.readUInt32LE(crcAt)
  const wrong = [0, 8, 16, 24].filter((shift) => ((actual ^ stored) >>> shift) & 0xff)
  if (wrong.length <= 1) {
    bytes.writeUInt32LE(actual, crcAt)
    return true
  }
  // CRCs are linear: the difference depends only on the error, so running it backwards locates the damaged byte.
  let state = (unmasked(actual) ^ unmasked(stored)) >>> 0
  for (let at = to - 1; at >= from; at--) {
    const byte = BY_FIRST[state >>> 24]!
    const rest = (state ^ TABLE[byte]!) >>> 0
    if (rest === 0) {
      bytes[at]! ^= byte
      return true
    }
    state = ((rest << 8) | byte) >>> 0
  }
  return false
}

function unmasked(masked: number): number {
  const turned = (masked - 0xa282ead8) >>> 0
  return ((turned >>> 17) | (turned << 15)) >>> 0
}
