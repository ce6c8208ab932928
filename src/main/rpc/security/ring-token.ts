/** Tokens of a ring: a role and an end, signed with the secret that the ring's nodes share. */
import { createHmac, timingSafeEqual } from 'node:crypto'
import { ROLES, type Role } from './roles'

/** Tokens begin with this, so that people know one when they see it. */
const MARK = 'torus'

/** What a token says, or why it is none of this ring. */
export type TokenRead = { readonly role: Role } | { readonly refused: string }

/** A name of the ring that a secret makes, which tells nothing of the secret: for messages, and to tell rings apart. */
export function ringName(secret: string): string {
  return sign(secret, 'ring').toString('hex').slice(0, 8)
}

/** A token of this role. `expiresAtMs` is wall time, rounded up to a second; without it the token holds as long as the secret. */
export function mintToken(secret: string, role: Role, expiresAtMs: number | null = null): string {
  const expires = expiresAtMs === null ? 0 : Math.ceil(expiresAtMs / 1000)
  const said = `${MARK}.${ringName(secret)}.${role}.${expires}`
  return `${said}.${sign(secret, said).toString('base64url')}`
}

/** Reads a token that somebody shows. Whoever has no secret learns no more than the ring's name by trying. */
export function readToken(secret: string, name: string, token: string, nowMs: number): TokenRead {
  const end = token.lastIndexOf('.')
  const [mark, ring, role, expires, ...rest] = token.slice(0, Math.max(0, end)).split('.')
  if (mark !== MARK || expires === undefined || rest.length > 0) return { refused: 'token is malformed' }
  if (ring !== name) return { refused: `token is of another ring: ${shown(ring)}, not ${name}` }
  const shownMac = Buffer.from(token.slice(end + 1), 'base64url')
  const mac = sign(secret, token.slice(0, end))
  if (shownMac.length !== mac.length || !timingSafeEqual(shownMac, mac)) return { refused: 'token is forged' }
  const untilMs = Number(expires) * 1000
  if (untilMs !== 0 && untilMs <= nowMs) return { refused: `token expired: ${new Date(untilMs).toISOString()}` }
  const known = ROLES.find((one) => one === role)
  return known === undefined ? { refused: `token has an unknown role: ${shown(role)}` } : { role: known }
}

/** The name of the ring that a token is of. */
export function ringOf(token: string): string {
  return shown(token.split('.')[1])
}

/** Whether two tokens are the same, in a time that tells nothing of where they differ. */
export function isSameToken(one: string, other: string): boolean {
  const [a, b] = [Buffer.from(one), Buffer.from(other)]
  return a.length === b.length && timingSafeEqual(a, b)
}

function sign(secret: string, text: string): Buffer {
  return createHmac('sha256', secret).update(text).digest()
}

/** A stranger's word, as far as it fits into a message. */
function shown(text: string | undefined): string {
  return (text ?? '').replace(/[^\w-]/g, '?').slice(0, 16)
}
