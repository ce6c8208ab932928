import type { FromWindow, SocketFromWindow } from '../../shared/api/connection'

/** Parses an `ack` or `resync` message from a window; null for anything else. */
export function parseFromWindow(message: unknown): FromWindow | null {
  if (typeof message !== 'object' || message === null || !('t' in message)) return null
  if (message.t === 'resync') return { t: 'resync' }
  if (message.t === 'ack' && 'n' in message && Number.isSafeInteger(message.n))
    return { t: 'ack', n: Number(message.n) }
  return null
}

/** Parses a WebSocket frame, or says why it is malformed. The command itself is validated later. */
export function parseFrame(text: string): SocketFromWindow | { t: 'malformed'; reason: string } {
  let message: unknown
  try {
    message = JSON.parse(text)
  } catch {
    return { t: 'malformed', reason: `frame is not JSON: ${text.slice(0, 40)}` }
  }
  const control = parseFromWindow(message)
  if (control !== null) return control
  const { t, id, command, request } = (message ?? {}) as Record<string, unknown>
  if (t !== 'call') return { t: 'malformed', reason: `unknown frame type: ${JSON.stringify(t) ?? 'none'}` }
  if (typeof id !== 'number' || !Number.isSafeInteger(id))
    return { t: 'malformed', reason: `call id is not an integer: ${JSON.stringify(id) ?? 'none'}` }
  return { t, id, command: typeof command === 'string' ? command : '', request }
}
