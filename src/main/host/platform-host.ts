/** A host that runs in its caller's thread, on any platform. */
import { LabFailure } from './protocol/failure'
import { Host } from './host'
import type { HostOp, HostRequest, HostResponse } from './protocol/operations'
import type { HostConnection, HostOptions } from './protocol/connection'
import type { HostBatch } from './protocol/batch'
import type { Platform } from './platform/platform'
import type { RecordedRing } from './lifecycle/recorded-ring'

export class PlatformHost implements HostConnection {
  readonly #host: Host
  readonly #listeners: ((batch: HostBatch) => void)[] = []
  #closed = false

  constructor(platform: Platform, options: HostOptions) {
    this.#host = new Host(platform, options, (batch) => {
      this.#host.taken()
      for (const listener of this.#listeners) listener(batch)
    })
  }

  call<O extends HostOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>> {
    if (this.#closed) return Promise.reject(new LabFailure('cancelled', 'host is closed'))
    return this.#host.call(op, request)
  }

  /** Starts nodes as they were at a recorded moment. */
  place(ring: RecordedRing): Promise<void> {
    return this.#host.place(ring)
  }

  onBatch(listener: (batch: HostBatch) => void): void {
    this.#listeners.push(listener)
  }

  /** This host exits only with its process. */
  onExit(): void {}

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    await this.#host.close()
  }
}
