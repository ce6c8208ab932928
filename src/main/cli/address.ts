/** Parsers for addresses and durations on the command line. Each error names the value. */
import { lookup } from 'node:dns/promises'
import { OptionError } from '../startup/options'
import { type HostPort, isLoopbackIp, parseAddress as partsOf } from '../rpc/security/address'

/** Reads `host:port`; `what` names the option in the error. Throws OptionError. */
export function parseAddress(what: string, text: string): HostPort {
  const parts = partsOf(text.trim().toLowerCase())
  if (parts === null) throw new OptionError(`${what} is not host:port: ${text}`)
  // Nodes compare addresses as text, so the loopback address needs a single spelling.
  return parts.host === 'localhost' ? { ...parts, host: '127.0.0.1' } : parts
}

/** Reads a listen address: `host:port`, or a port of 127.0.0.1. Port 0 picks a free one. Throws OptionError. */
export function parseListen(text: string, what = '--listen'): HostPort {
  const [, host = '127.0.0.1', digits = ''] = /^(?:(.*):)?(\d{1,5})$/.exec(text.trim()) ?? []
  const port = Number(digits)
  if (digits === '' || port > 65_535) throw new OptionError(`${what} is not host:port or a port: ${text}`)
  if (/^(0\.0\.0\.0|\[?::\]?|\*)$/.test(host)) {
    throw new OptionError(`${what} names no address that others can reach: ${text}`)
  }
  return port === 0 ? { ...parseAddress(what, `${host}:1`), port: 0 } : parseAddress(what, `${host}:${port}`)
}

/** Throws OptionError unless only this machine can reach `host`, a name or an address. */
export async function requireLoopback(host: string): Promise<void> {
  const found = await lookup(host, { all: true }).catch(() => [])
  if (found.length > 0 && found.every(({ address }) => isLoopbackIp(address))) return
  throw new OptionError(
    `--listen is not a loopback address: ${host} (protect the keys with --ring-secret FILE or --tls DIR, or open them to the network with --allow-anyone)`
  )
}

const UNITS_MS: Record<string, number> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 }

/**
 * Reads a duration such as `500ms`, `30s`, `10m`, `2h`, `7d`, or a number of seconds. Returns ms. Throws OptionError.
 */
export function parseDuration(what: string, text: string, mostMs: number): number {
  const [, digits = '', unit = 's'] = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)?$/.exec(text.trim()) ?? []
  const ms = Number(digits) * (UNITS_MS[unit] ?? 1)
  if (digits === '' || !(ms >= 1) || ms > mostMs) {
    throw new OptionError(`${what} is not a time such as 30s, 10m or 7d, up to ${mostMs / 86_400_000}d: ${text}`)
  }
  return Math.round(ms)
}
