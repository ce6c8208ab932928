/** Ring tokens: a role and an expiry time, signed with the secret that the ring's nodes share. */
import { createHmac, timingSafeEqual } from 'node:crypto'
import { ROLES, type Role } from './roles'

/** The prefix that makes a token recognisable. */
const MARK = 'torus'

/** The role in a token, or why the token is refused. */
export type TokenRead = { readonly role: Role } | { readonly refused: string; readonly reasonCode?: 'token-expired' }

/** Derives a name that identifies the ring in messages and reveals nothing about the secret. */
export function ringName(secret: string): string {
  return sign(secret, 'ring').toString('hex').slice(0, 8)
}

/** Creates a token. `expiresAtMs` is wall time, rounded up to a second; without it the token never expires. */
export function mintToken(secret: string, role: Role, expiresAtMs: number | null = null): string {
  const expires = expiresAtMs === null ? 0 : Math.ceil(expiresAtMs / 1000)
  const payload = `${MARK}.${ringName(secret)}.${role}.${expires}`
  return `${payload}.${sign(secret, payload).toString('base64url')}`
}

/** Verifies a caller's token. A caller without the secret learns only the ring's name from the errors. */
export function readToken(secret: string, name: string, token: string, nowMs: number): TokenRead {
  const end = token.lastIndexOf('.')
  const [mark, ring, role, expires, ...rest] = token.slice(0, Math.max(0, end)).split('.')
  if (mark !== MARK || expires === undefined || rest.length > 0) return { refused: 'token is malformed' }
  if (ring !== name) return { refused: `token is for another ring: ${shown(ring)}, not ${name}` }
  const shownMac = Buffer.from(token.slice(end + 1), 'base64url')
  const mac = sign(secret, token.slice(0, end))
  if (shownMac.length !== mac.length || !timingSafeEqual(shownMac, mac)) return { refused: 'token is forged' }
  const untilMs = Number(expires) * 1000
  if (untilMs !== 0 && untilMs <= nowMs)
    return { refused: `token expired: ${new Date(untilMs).toISOString()}`, reasonCode: 'token-expired' }
  const known = ROLES.find((one) => one === role)
  return known === undefined ? { refused: `token has an unknown role: ${shown(role)}` } : { role: known }
}

/** The name of the ring that a token belongs to. */
export function ringOf(token: string): string {
  return shown(token.split('.')[1])
}

/** Compares two tokens in constant time. */
export function isSameToken(one: string, other: string): boolean {
  const [a, b] = [Buffer.from(one), Buffer.from(other)]
  return a.length === b.length && timingSafeEqual(a, b)
}

function sign(secret: string, text: string): Buffer {
  return createHmac('sha256', secret).update(text).digest()
}

/** Sanitises and truncates untrusted text for a message. */
function shown(text: string | undefined): string {
  return (text ?? '').replace(/[^\w-]/g, '?').slice(0, 16)
}
