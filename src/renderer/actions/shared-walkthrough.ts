/** Reads a walkthrough that the shared lab builds for all its viewers. */
import type { CommandName } from '../../shared/api/contract'
import {
  unpackWalkthrough,
  WALKTHROUGH_COMMAND,
  type WalkthroughAnswer,
  type WalkthroughRequest
} from '../../shared/walkthrough/for-viewers'
import type { Subject, Walkthrough } from '../../shared/walkthrough/types'
import { sendRequest } from '../state/queries/session'

export class SharedWalkthroughReader {
  readonly #subject: Subject
  #last: { version: string; walkthrough: Walkthrough } | undefined

  constructor(subject: Subject) {
    this.#subject = subject
  }

  /** The walkthrough as far as the recording goes now. */
  async read(): Promise<Walkthrough> {
    const request: WalkthroughRequest = { subject: this.#subject, known: this.#last?.version }
    // Only a shared lab has this command, so it is not in the contract.
    const answer = await sendRequest(WALKTHROUGH_COMMAND as CommandName, request as never)
    if (!answer.ok) throw new Error(answer.error.message)
    const { version, walkthrough } = answer.value as unknown as WalkthroughAnswer
    if (walkthrough !== undefined) this.#last = { version, walkthrough: unpackWalkthrough(walkthrough) }
    if (this.#last === undefined) throw new Error('the lab sent no walkthrough')
    return this.#last.walkthrough
  }
}
