/** The checksum that LevelDB puts over what it writes (CRC-32C, masked), and which damaged byte a wrong one speaks of. */

const TABLE = new Uint32Array(256)
/** Which entry of the table has this first byte: no two have the same. */
const BY_FIRST = new Uint8Array(256)
for (let i = 0; i < 256; i++) {
  let entry = i
  for (let bit = 0; bit < 8; bit++) entry = entry & 1 ? (entry >>> 1) ^ 0x82f63b78 : entry >>> 1
  TABLE[i] = entry
  BY_FIRST[entry >>> 24] = i
}

/** The state of the checksum after one more byte; it begins with `START`. */
export function crcStep(state: number, byte: number): number {
  return TABLE[(state ^ byte) & 0xff]! ^ (state >>> 8)
}

export const CRC_START = 0xffffffff

/** The checksum as it lies in a file, of a state that it came to. */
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
 * Puts one damaged byte of `bytes` between `from` and `to` right, or of the masked checksum behind `crcAt`. Returns whether the
 * two agree then. More damage than that passes for one byte in one of 500 cases at most: whoever reads goes by checksums of its own.
 */
export function repairByte(bytes: Buffer, from: number, to: number, crcAt: number): boolean {
  const actual = crcOf(bytes, from, to)
  const stored = bytes.readUInt32LE(crcAt)
  const wrong = [0, 8, 16, 24].filter((shift) => ((actual ^ stored) >>> shift) & 0xff)
  if (wrong.length <= 1) {
    bytes.writeUInt32LE(actual, crcAt)
    return true
  }
  // Checksums are linear: what they differ by comes of the damage alone, and is led back byte for byte to where that is.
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
