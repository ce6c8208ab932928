/** Helpers for the lab's tests. */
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
import type { LabSettings, LabState, NodeView } from '../../../shared/model'
import type { Update, Batch } from '../../../shared/api/stream'
import { LabFailure } from '../../host/failure'
import { InlineHost } from '../../host/inline-host'
import type { HostOp, HostRequest, HostResponse } from '../../host/protocol'
import { createLab } from '../create-lab'
import type { Lab } from '../lab'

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

/** Waits until every list, predecessor and finger is right. */
export async function settled(lab: Lab, live: number): Promise<LabState> {
  const state = (): LabState => lab.model.state()
  await vi.waitFor(
    () => {
      const { health } = state()
      expect({ live: health.live, joining: health.joining, behind: health.behind, broken: health.broken }).toEqual({
        live,
        joining: 0,
        behind: [],
        broken: []
      })
    },
    { interval: 5 }
  )
  return state()
}

/** Waits until the observer counts this many keys. */
export async function keysSettled(lab: Lab, keys: number): Promise<void> {
  await vi.waitFor(() => expect(lab.model.state().keys).toBe(keys), { interval: 5 })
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
