/** Helpers for the lab's tests. */
import { Socket } from 'node:net'
import { fileURLToPath } from 'node:url'
import { expect, vi } from 'vitest'
import {
  type CommandName,
  type Failure,
  parseRequest,
  type Reply,
  type Request,
  type Responses
} from '../../../shared/api/contract'
import { LongText, WrittenJson } from '../../../shared/formats/json-parts'
import type { LabSettings, LabState, NodeView } from '../../../shared/model/types'
import type { Update, Batch } from '../../../shared/model/schemas/stream'
import { LabFailure } from '../../host/protocol/failure'
import { InlineHost } from '../../host/inline-host'
import type { HostOp, HostRequest, HostResponse } from '../../host/protocol/operations'
import { createLab } from '../create-lab'
import type { Lab } from '../lab'
import { inMemorySettings, withReplicas } from '../settings/settings-store'
import { VirtualLab } from '../virtual-lab'

export const PROTO_DIR = fileURLToPath(new URL('../../../../proto', import.meta.url))

/** Hosts that the nodes of `inlineLab` are spread over: what holds with one must hold with several. */
const HOSTS = Number(process.env['TORUS_LAB_TEST_HOSTS'] ?? 1)

/**
 * A lab in this thread. Its rings have one replica per record unless `settings` say otherwise: most tests are about one
 * node's keys, which a crash then loses, or about foreign nodes, which can join only such a ring.
 */
export function inlineLab(settings: Partial<LabSettings> = {}): Lab {
  const { replicas = 1 } = settings
  return createLab({
    connect: (options) => new InlineHost(options),
    protoDir: PROTO_DIR,
    settings,
    replicas,
    threads: HOSTS
  })
}

/** Forbids sockets until it closes: its addresses are made up, but a test's own client would dial them for real. */
class SocketlessLab extends VirtualLab {
  readonly #guard = vi.spyOn(Socket.prototype, 'connect').mockImplementation(() => {
    throw new Error('a test on virtual time opened a socket: use inlineLab')
  })

  override close(): Promise<void> {
    return super.close().finally(() => this.#guard.mockRestore())
  }
}

/** Like `inlineLab`, but on virtual time, for tests that need neither a socket nor a disk. Wait with `waitFor`. */
export function virtualLab(settings: Partial<LabSettings> = {}): VirtualLab {
  return new SocketlessLab({ settings, settingsFile: withReplicas(inMemorySettings(), settings.replicas ?? 1) })
}

/** A host that fails the operations listed in `next`. For one with several steps, name the step (`replace end`). */
export class FailingHost extends InlineHost {
  static next: string[] = []

  override async call<O extends HostOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>> {
    const { step } = request as { step?: string }
    if (FailingHost.next[0] === (step === undefined ? op : `${op} ${step}`)) {
      FailingHost.next.shift()
      throw new LabFailure('unavailable', `${op} failed on purpose`)
    }
    return super.call(op, request)
  }
}

/** The reply to a request as the API passes it on: validated, with defaults filled in. */
export async function send<C extends CommandName>(lab: Lab, command: C, request: Request<C>): Promise<Reply<C>> {
  const parsed = parseRequest(command, request)
  return parsed.ok ? lab.handle(command, parsed.request) : parsed
}

/** The value of a command that must succeed. */
export async function ok<C extends CommandName>(lab: Lab, command: C, request: Request<C>): Promise<Responses[C]> {
  const reply = await send(lab, command, request)
  if (!reply.ok) throw new Error(`${command} failed: ${reply.error.code}: ${reply.error.message}`)
  const { value } = reply
  const inParts = Object.entries(value).filter(([, one]) => one instanceof LongText || one instanceof WrittenJson)
  // As an API client receives it.
  return { ...value, ...Object.fromEntries(inParts.map(([name, one]) => [name, (one as LongText).toJSON()])) }
}

/** The failure of a command that must not succeed. */
export async function refusal(lab: Lab, command: CommandName, request: unknown): Promise<Failure> {
  const reply = await send(lab, command, request as never)
  if (reply.ok) throw new Error(`${command} succeeded: ${JSON.stringify(reply.value)}`)
  return reply.error
}

/** How long a condition may take to hold on virtual time. */
const VIRTUAL_LIMIT_MS = 60_000
const INTERVAL_MS = 5

/** Repeats `check` until it does not throw. A virtual lab's time advances between the attempts. */
export async function waitFor<T>(lab: Lab, check: () => T | Promise<T>): Promise<T> {
  if (!(lab instanceof VirtualLab)) return vi.waitFor(check, { interval: INTERVAL_MS })
  const limitMs = lab.time.now() + VIRTUAL_LIMIT_MS
  // Attempts get rarer, so that a condition that never holds fails soon.
  for (let waitMs = INTERVAL_MS; ; waitMs = Math.min(waitMs * 1.2, 100)) {
    try {
      return await check()
    } catch (cause) {
      if (lab.time.now() > limitMs) throw cause
    }
    await lab.time.pass(waitMs)
  }
}

/** Waits until every list, predecessor and finger is right. */
export async function settled(lab: Lab, live: number): Promise<LabState> {
  await waitFor(lab, () => {
    const { health } = lab.model.state()
    expect({ live: health.live, joining: health.joining, behind: health.behind, broken: health.broken }).toEqual({
      live,
      joining: 0,
      behind: [],
      broken: []
    })
  })
  return lab.model.state()
}

/** Waits until the observer counts this many keys. */
export async function keysSettled(lab: Lab, keys: number): Promise<void> {
  await waitFor(lab, () => expect(lab.model.state().keys).toBe(keys))
}

export function nodeOf(lab: Lab, id: string): NodeView {
  const node = lab.model.nodes.get(id)
  if (node === undefined) throw new Error(`unknown node: ${id}`)
  return node
}

/** Everything that a subscriber gets, and a check that it fits together. */
export class Listener {
  readonly updates: Update[] = []
  readonly stop: () => void

  constructor(lab: Lab) {
    this.stop = lab.subscribe((update) => this.updates.push(update))
  }

  get batches(): Batch[] {
    return this.updates.filter((update) => update.kind === 'batch')
  }

  /** Errors in the numbering: the first update must be a state, and no number may be missing or repeated. */
  gaps(): string[] {
    const found = this.updates[0]?.kind === 'state' ? [] : ['the first update is no state']
    let seq = this.updates[0]?.kind === 'state' ? this.updates[0].state.seq : 0
    for (const update of this.updates) {
      if (update.kind === 'state') {
        if (update.state.seq !== seq) found.push(`state at ${update.state.seq} after ${seq}`)
        continue
      }
      if (update.firstSeq !== seq + 1) found.push(`batch from ${update.firstSeq} after ${seq}`)
      for (const event of update.events) if (event.seq !== ++seq) found.push(`event ${event.seq} instead of ${seq}`)
      if (update.lastSeq !== seq) found.push(`batch to ${update.lastSeq} instead of ${seq}`)
    }
    return found
  }
}
