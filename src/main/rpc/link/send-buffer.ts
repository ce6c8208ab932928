/** Counts the bytes that a link holds for a peer that reads slowly, and the sum over all links of the process. */
import { MAX_LINK_BUFFER_BYTES, MAX_LINK_BUFFERS_BYTES } from '../../../shared/ring/limits'

/** How much a full buffer still takes, so that a slow peer gets refusals instead of timeouts. */
const RESERVE_BYTES = 256 * 1024

let totalBytes = 0

export class SendBuffer {
  /** Whether the pipe has asked the link to wait. */
  isBlocked = false
  /** Written to the blocked pipe. */
  #queuedBytes = 0
  /** This link's share of `totalBytes`. */
  #bytes = 0
  /** The value of `#bytes` at the first refusal; null if there has been none since the pipe drained. */
  #fullAtBytes: number | null = null

  /** Whether too many bytes wait for this peer, or for all peers together. */
  get isFull(): boolean {
    return this.#bytes > MAX_LINK_BUFFER_BYTES || totalBytes > MAX_LINK_BUFFERS_BYTES
  }

  /** Whether there is room for an error reply. */
  admitsError(): boolean {
    if (!this.isBlocked || !this.isFull) return true
    this.#fullAtBytes ??= this.#bytes
    return this.#bytes < this.#fullAtBytes + RESERVE_BYTES
  }

  /** Records a message that was written to the pipe, and whether the pipe takes more. */
  wrote(bytes: number, takesMore: boolean): void {
    this.isBlocked ||= !takesMore
    if (!this.isBlocked) return
    this.#queuedBytes += bytes
    this.holds(0)
  }

  /** Records the size of the frames that are not yet written to the pipe. */
  holds(frameBytes: number): void {
    const bytes = this.isBlocked ? this.#queuedBytes + frameBytes : 0
    totalBytes += bytes - this.#bytes
    this.#bytes = bytes
  }

  /** The pipe has drained or ended. */
  clear(): void {
    this.isBlocked = false
    this.#queuedBytes = 0
    this.#fullAtBytes = null
    this.holds(0)
  }
}
