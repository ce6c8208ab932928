/** One request of a user, from the node that it starts at to the view of what came of it. */
import type { ValueView } from '../../shared/api/responses'
import type { Id } from '../../shared/ids'
import { ChordError } from '../chord/errors'
import type { ChordNode } from '../chord/node'
import type { RequestOutcome } from '../chord/routing/requests'
import { failureOf, LabFailure } from './failure'
import type { KeyIndex } from './keys/key-index'
import { followWrite } from './keys/pending-writes'
import { outcomeView } from './outcome'
import type { HostRequest, RequestResult } from './protocol'
import { bytesOf, checkKey, valueView } from './keys/values'

/** What a request needs of its surroundings. */
export interface RequestDeps {
  hash: (key: string) => Id
  /** Time now on the clock of the events, ms. */
  atMs: () => number
  /** The number of the next request. */
  next: () => number
  /** Told of what was acknowledged and read. */
  index?: KeyIndex
}

/** Runs requests: checks each before anything is asked. */
export class UserRequests {
  readonly #deps: RequestDeps

  constructor(deps: RequestDeps) {
    this.#deps = deps
  }

  /** Throws LabFailure for a request that cannot be asked. `pick` gives the node to start at, once the request is known to be sound. */
  async run(request: HostRequest<'request'>, pick: () => ChordNode): Promise<RequestResult> {
    const run = this.#prepare(request)
    const deps = this.#deps
    const { op, key, id } = request
    const node = pick()
    const base = {
      lookup: String(deps.next()),
      op,
      key,
      target: key === null ? (id ?? '') : deps.hash(key),
      origin: node.self.id,
      atMs: deps.atMs()
    }
    const { tracing } = node
    const by = tracing.begin('request', null, request.trace)
    const traced = { ...base, trace: by.trace }
    try {
      const outcome = await this.#counted(request, base.atMs, () => tracing.within(by, () => run(node)))
      return { lookup: outcomeView(traced, outcome), value: op === 'get' ? valueOf(outcome) : null, failure: null }
    } catch (cause) {
      const failure = failureOf(cause)
      const path = cause instanceof ChordError ? cause.path : []
      const tookMs = deps.atMs() - base.atMs
      return { lookup: outcomeView(traced, { ...failure, path, tookMs }), value: null, failure }
    }
  }

  /** Runs the request, and tells the index what was written or read. */
  async #counted(
    { op, key, ttlMs }: HostRequest<'request'>,
    sinceMs: number,
    run: () => Promise<RequestOutcome>
  ): Promise<RequestOutcome> {
    const { index } = this.#deps
    if (index === undefined || key === null || op === 'lookup') return run()
    if (op !== 'get') return followWrite(index, { key, deleted: op === 'delete', ttlMs }, run)
    const before = index.find(key)?.acknowledged
    const outcome = await run()
    index.read(key, outcome, before, sinceMs)
    return outcome
  }

  #prepare({ op, key, id, value, ttlMs, consistency }: HostRequest<'request'>) {
    if (key !== null) checkKey(key)
    const name = key ?? ''
    if (op === 'put') {
      const bytes = bytesOf(value ?? { encoding: 'utf8', data: '' })
      return (node: ChordNode) => node.put(name, bytes, ttlMs, undefined, consistency)
    }
    if (op === 'get') return (node: ChordNode) => node.get(name, undefined, consistency)
    if (op === 'delete') return (node: ChordNode) => node.delete(name, undefined, consistency)
    const target = key === null ? id : this.#deps.hash(key)
    if (target === null) throw new LabFailure('invalid', 'lookup needs a key or an id')
    return (node: ChordNode) => node.lookup(target)
  }
}

function valueOf({ record }: RequestOutcome): ValueView | null {
  return record === null || record.deleted ? null : valueView(record.value, record.expiresAtMs)
}
