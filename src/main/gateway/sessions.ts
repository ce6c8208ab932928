import { randomBytes, timingSafeEqual } from 'node:crypto'

const TOKEN_BYTES = 32
const MAX_SESSIONS = 64
/** How many used tokens are remembered. Older ones are reported as wrong instead of used. */
const MAX_USED_TOKENS = 1024

/** The result of redeeming a token. */
export type TokenResult = { ok: true; session: string; secret: string } | { ok: false; reason: 'unknown' | 'used' }

/**
 * Authentication of browsers. A link carries a token that opens one session, which lives in a cookie until the gateway
 * stops. Browsers send cookies to every port of a host, so the gateway also requires a secret that only a page of its
 * own origin can read. Tokens and sessions are 256 random bits, so the timing of a map lookup leaks nothing.
 */
export class Sessions {
  readonly #fresh = new Set<string>()
  /** The fresh tokens that other accounts may have read. */
  readonly #exposed = new Set<string>()
  readonly #used = new Set<string>()
  /** The secret of each session. */
  readonly #open = new Map<string, string>()

  /** A new token for one link. */
  issueToken(isExposed = false): string {
    const token = randomText()
    this.#fresh.add(token)
    if (isExposed) this.#exposed.add(token)
    return token
  }

  /** Whether a token alone does not prove that its holder is the user. */
  isExposed(token: string): boolean {
    return this.#exposed.has(token)
  }

  /** Exchanges a token for a session and its secret, once. */
  redeem(token: string): TokenResult {
    if (this.#used.has(token)) return { ok: false, reason: 'used' }
    if (!this.#fresh.delete(token)) return { ok: false, reason: 'unknown' }
    this.#exposed.delete(token)
    this.#used.add(token)
    dropOldest(this.#used, MAX_USED_TOKENS)
    const session = randomText()
    const secret = randomText()
    this.#open.set(session, secret)
    dropOldest(this.#open, MAX_SESSIONS)
    return { ok: true, session, secret }
  }

  isOpen(session: string): boolean {
    return this.#open.has(session)
  }

  /** Whether one of these sessions is open and has this secret. */
  admit(sessions: readonly string[], secret: string | null): boolean {
    return secret !== null && sessions.some((session) => isSame(this.#open.get(session), secret))
  }
}

function randomText(): string {
  return randomBytes(TOKEN_BYTES).toString('base64url')
}

/** Compares secrets in constant time. */
export function isSame(expected: string | undefined, shown: string): boolean {
  if (expected === undefined) return false
  const [a, b] = [Buffer.from(expected), Buffer.from(shown)]
  return a.length === b.length && timingSafeEqual(a, b)
}

function dropOldest(held: Set<string> | Map<string, unknown>, most: number): void {
  const oldest = held.keys().next().value
  if (held.size > most && oldest !== undefined) held.delete(oldest)
}
