/** Answers viewers' commands. Viewers mostly ask the same things at the same time, so they share the replies. */
import { refused } from '../../../shared/api/connection'
import { isCommand, parseRequest, type Reply } from '../../../shared/api/contract'
import { VIEWER_COMMANDS } from '../../../shared/api/viewer'
import { WALKTHROUGH_COMMAND } from '../../../shared/walkthrough/for-viewers'
import { MAX_VIEWER_MARKS } from '../../../shared/ring/limits'
import { keepNewest } from '../../../shared/util/bounded-map'
import type { CallLab } from '../../../shared/walkthrough/reader'
import type { LabApi } from '../../api/lab-api'
import { Pacer, turn } from '../../util/pace'
import { echo } from '../guard'
import type { Rate, TokenBucket } from '../token-bucket'
import { encode, encodeFailure, encodeRetry } from './frames'
import { type Disclosure, redact, withoutDetails } from './redact'
import { Walkthroughs } from './walkthroughs'
import { Overloaded, WorkBudget } from './work'

/** Replies are shared until the ring changes, and for this long at most. */
const FRESH_MS = 1000
const CACHED_REPLIES = 256

/** The most items that a viewer gets in one reply. The first three replies say whether there are more. */
const PAGE_LIMITS: Readonly<Record<string, number>> = {
  'record.batches': 60,
  'record.trace': 2000,
  'record.history': 500,
  'events.page': 1000
}

export class Answers {
  readonly #lab: LabApi
  readonly #disclosure: () => Disclosure
  readonly #budget: WorkBudget
  readonly #walkthroughs: Walkthroughs
  readonly #replies = new Map<string, { body: Promise<Buffer>; atMs: number }>()

  constructor(lab: LabApi, disclosure: () => Disclosure, work: Rate) {
    this.#lab = lab
    this.#disclosure = disclosure
    this.#budget = new WorkBudget(work)
    this.#walkthroughs = new Walkthroughs(this.#call, this.#budget)
  }

  /** The encoded reply to a command. Work that no other viewer has asked for is charged to `own`. */
  async reply(command: string, request: unknown, own: TokenBucket): Promise<Buffer> {
    try {
      if (command === WALKTHROUGH_COMMAND) return await this.#walkthroughs.reply(request, own)
      if (!VIEWER_COMMANDS.has(command)) return encodeFailure('invalid', `not allowed for viewers: ${echo(command)}`)
      return await this.#cached(command, request, own)
    } catch (cause) {
      if (cause instanceof Overloaded) return encodeRetry(cause.message, cause.retryAfterMs)
      throw cause
    }
  }

  /** Drops the replies, because the ring has changed. */
  invalidate(): void {
    this.#replies.clear()
  }

  /** Drops the walkthroughs too, because what viewers may see has changed. */
  clear(): void {
    this.invalidate()
    this.#walkthroughs.clear()
  }

  #cached(command: string, request: unknown, own: TokenBucket): Promise<Buffer> {
    // The heartbeat must get through while the lab is busy.
    const isHeartbeat = command === 'lab.alive'
    const key = `${command} ${JSON.stringify(request)}`
    const atMs = performance.now()
    const known = this.#replies.get(key)
    if (known !== undefined && atMs - known.atMs < FRESH_MS) return known.body
    // Checked here as well, so that one viewer's refusal is not cached for the others.
    if (!isHeartbeat && own.waitMs > 0) throw new Overloaded(own.waitMs)
    const work = async (): Promise<Buffer> => encode(await this.#run(command, request))
    const body = isHeartbeat ? work() : this.#budget.run(own, work)
    this.#replies.set(key, { body, atMs })
    keepNewest(this.#replies, CACHED_REPLIES)
    return body
  }

  /** The only path from a viewer to the lab's commands. */
  async #run(command: string, request: unknown): Promise<Reply> {
    if (!VIEWER_COMMANDS.has(command) || !isCommand(command))
      return refused('invalid', `not allowed for viewers: ${command}`)
    const parsed = parseRequest(command, request)
    if (!parsed.ok) return parsed
    const accepted = parsed.request as { of?: string; limit?: number; marks?: number }
    // `of` names a file that the presenter has opened.
    if (accepted.of !== undefined) return refused('invalid', 'viewers see only the live recording')
    const most = PAGE_LIMITS[command]
    if (most !== undefined) accepted.limit = Math.min(accepted.limit ?? most, most)
    if (accepted.marks !== undefined) accepted.marks = Math.min(accepted.marks, MAX_VIEWER_MARKS)
    const reply = await this.#lab.handle(command, parsed.request)
    if (reply.ok) return { ok: true, value: redact(reply.value, this.#disclosure()) }
    return refused(reply.error.code, withoutDetails(reply.error.message))
  }

  /** A walkthrough takes many commands, and the presenter's requests must get through between them. */
  readonly #call: CallLab = async (command, request) => {
    await turn()
    const pace = new Pacer({ pauses: true })
    const reply = await this.#run(command, request)
    await pace.rest()
    if (!reply.ok) throw new Error(reply.error.message)
    return reply.value as never
  }
}
