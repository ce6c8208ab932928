/** Builds each walkthrough once for all viewers. Built on each phone, it would take megabytes of recording per viewer. */
import { createHash } from 'node:crypto'
import { z } from 'zod'
import { describeIssue } from '../../../shared/api/contract'
import { count, id, ids, ms } from '../../../shared/model/schemas/fields'
import { packWalkthrough, type WalkthroughAnswer } from '../../../shared/walkthrough/for-viewers'
import { MAX_NODES } from '../../../shared/ring/limits'
import { lookupView } from '../../../shared/model/schemas/request-path'
import { keepNewest } from '../../../shared/util/bounded-map'
import { messageOf } from '../../../shared/util/errors'
import { type CallLab, WalkthroughReader } from '../../../shared/walkthrough/reader'
import type { Subject } from '../../../shared/walkthrough/types'
import type { TokenBucket } from '../token-bucket'
import { encode, encodeFailure } from './frames'
import { withoutDetails } from './redact'
import { Overloaded, type WorkBudget } from './work'

/** While the ring is still working, a walkthrough is extended at most this often. */
const REFRESH_MS = 700
const CACHED_WALKTHROUGHS = 16

const start = z.looseObject({ kind: z.string(), seq: count, atMs: ms })
/** The fields that the subjects of all kinds have between them. The builder rejects a subject that lacks its own. */
const requestSchema = z.strictObject({
  subject: start.extend({
    node: id.optional(),
    parts: z
      .array(start.extend({ node: id }))
      .max(MAX_NODES)
      .optional(),
    sides: z.array(ids).max(MAX_NODES).optional(),
    lookup: lookupView.optional()
  }),
  known: z.string().optional()
})

/** A walkthrough at one moment, as a reply for viewers that lack it and for those that have it. */
interface Version {
  name: string
  whole: Buffer
  unchanged: Buffer
}

interface Entry {
  /** Null once the walkthrough is complete, which frees the excerpt. */
  reader: WalkthroughReader | null
  latest: Promise<Version> | null
  /** When `latest` is due to be replaced. */
  staleAtMs: number
}

export class Walkthroughs {
  readonly #call: CallLab
  readonly #budget: WorkBudget
  readonly #entries = new Map<string, Entry>()

  constructor(call: CallLab, budget: WorkBudget) {
    this.#call = call
    this.#budget = budget
  }

  /** The encoded reply to a request. Throws Overloaded. */
  async reply(request: unknown, own: TokenBucket): Promise<Buffer> {
    const parsed = requestSchema.safeParse(request)
    if (!parsed.success) return encodeFailure('invalid', describeIssue('walkthrough', parsed.error, request))
    const { subject, known } = parsed.data
    try {
      const version = await this.#latest(this.#entryOf(subject as unknown as Subject), own)
      return version.name === known ? version.unchanged : version.whole
    } catch (cause) {
      if (cause instanceof Overloaded) throw cause
      return encodeFailure('not-found', withoutDetails(messageOf(cause)))
    }
  }

  clear(): void {
    this.#entries.clear()
  }

  /** The whole subject is the key, so a viewer that invents one cannot spoil the walkthrough of the others. */
  #entryOf(subject: Subject): Entry {
    const key = JSON.stringify(subject)
    const entry = this.#entries.get(key) ?? {
      reader: new WalkthroughReader(this.#call, subject),
      latest: null,
      staleAtMs: 0
    }
    this.#entries.delete(key)
    this.#entries.set(key, entry)
    keepNewest(this.#entries, CACHED_WALKTHROUGHS)
    return entry
  }

  #latest(entry: Entry, own: TokenBucket): Promise<Version> {
    const { reader, latest } = entry
    if (latest !== null && (reader === null || performance.now() < entry.staleAtMs)) return latest
    if (own.waitMs > 0) throw new Overloaded(own.waitMs)
    // Reads of one reader must not overlap.
    entry.staleAtMs = Infinity
    entry.latest = this.#budget
      .run(own, () => read(entry))
      .finally(() => {
        entry.staleAtMs = performance.now() + REFRESH_MS
      })
    return entry.latest
  }
}

async function read(entry: Entry): Promise<Version> {
  const walkthrough = packWalkthrough(await (entry.reader as WalkthroughReader).read())
  const version = createHash('sha256').update(JSON.stringify(walkthrough)).digest('base64url')
  const replyOf = (value: WalkthroughAnswer): Buffer => encode({ ok: true, value })
  if (walkthrough.isComplete) entry.reader = null
  return { name: version, whole: replyOf({ version, walkthrough }), unchanged: replyOf({ version }) }
}
