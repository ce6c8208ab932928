/** Tells a request that never reached its target from one whose reply was lost. */
import { ChordError } from '../../chord/errors'
import { OptionError } from '../../startup/options'

/** No complete reply came from the lab. Unlike a refusal, this leaves open whether the lab ran the request. */
export class NoReplyError extends OptionError {
  override name = 'NoReplyError'
  /** The HTTP status, if a proxy answered in the lab's place. */
  readonly status: number | undefined

  constructor(message: string, status?: number) {
    super(message)
    this.status = status
  }
}

export interface WriteOptions {
  /** Tells the user what may have happened if the reply is lost. */
  readonly doubt?: string
  readonly stop?: AbortSignal
}

/** The error of a write without a reply. It is no OptionError, so the command exits with 1. */
export function inDoubt(reason: string, doubt = 'request may have been applied'): ChordError {
  return new ChordError('unavailable', `${doubt}: ${reason}`)
}

/** Failures to open a connection, before which nothing is sent. */
const NOT_CONNECTED = new Set(['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'UND_ERR_CONNECT_TIMEOUT'])

/** Converts a rejection of `fetch` to the error that the command reports. */
export function fetchFailure(error: unknown, origin: string): OptionError {
  const { code = '', message } = ((error as Error).cause ?? {}) as Partial<NodeJS.ErrnoException>
  // oxlint-disable-next-line text/no-matching -- the Fetch standard lists these ports, and Node gives the failure no code
  if (message === 'bad port')
    return new OptionError(`browsers and Node.js block this port, so serve the lab on another: ${origin}`)
  const text = `no lab answers at: ${origin}`
  return NOT_CONNECTED.has(code) ? new OptionError(text) : new NoReplyError(text)
}
