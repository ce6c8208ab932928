/** The lab on virtual time: the same seed and the same commands give the same run. */
import type { Accepted, Caller, CommandName, Reply } from '../../shared/api/contract'
import { failureOf, LabFailure } from '../host/protocol/failure'
import { virtualPlatform } from '../host/platform/memory'
import type { Platform } from '../host/platform/platform'
import type { HostOp, HostRequest, HostResponse } from '../host/protocol/operations'
import { VirtualTime } from '../sim/virtual-time'
import { sleep } from '../util/timers'
import { Lab } from './lab'
import { labOptionsOn, type MemoryLabOptions } from './memory-lab'
import { inlineReader, type TextReader } from './import/reader'

/**
 * The time that a command takes at least. A client that is refused at once would otherwise never let time advance. It
 * exceeds a message's delay, so that the next command finds the connections of a crashed node broken, as on loopback.
 */
const COMMAND_MS = 0.5

export interface VirtualLabOptions extends MemoryLabOptions {
  /** Default: 1. */
  seed?: number
  /** Default: a time in which computing is all but free. */
  time?: VirtualTime
}

/** Parsing and forks take no virtual time. */
function outside(time: VirtualTime, reader = inlineReader): TextReader {
  return {
    read: (kind, request, watch) => time.outside(reader.read(kind, request, watch)),
    close: () => reader.close()
  }
}

/** Time advances while a command is in progress, and while a caller waits on `time`. Otherwise it stands still. */
export class VirtualLab extends Lab {
  readonly time: VirtualTime
  readonly platform: Platform

  constructor(options: VirtualLabOptions = {}) {
    const { time = new VirtualTime() } = options
    const platform = virtualPlatform(time, options.seed ?? 1)
    super(
      labOptionsOn(platform, {
        ...options,
        reader: outside(time, options.reader),
        forker: outside(time, options.forker)
      })
    )
    this.time = time
    this.platform = platform
  }

  override handle<C extends CommandName>(
    command: C,
    request: Accepted<C>,
    caller?: Caller,
    meant?: AbortSignal
  ): Promise<Reply<C>> {
    return this.#run(() => super.handle(command, request, caller, meant)).catch((cause: unknown) => ({
      ok: false,
      error: failureOf(cause)
    }))
  }

  override callHost<O extends HostOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>> {
    return this.#run(() => super.callHost(op, request))
  }

  override async close(): Promise<void> {
    await this.#run(() => super.close())
    this.time.stop(new LabFailure('cancelled', 'lab is closing'))
  }

  #run<T>(work: () => Promise<T>): Promise<T> {
    return this.time.run(sleep(this.time, COMMAND_MS).then(work))
  }
}
