/** The allowlist of addresses that a node may dial. A message may name any address, so each is checked on arrival. */
import { BlockList, isIP } from 'node:net'
import { ChordError } from '../../chord/errors'

/** Longer than any `[IPv6]:port` or host name. */
const MAX_ADDRESS_CHARS = 280
/** The size of the cache of allowed addresses, which reduces the usual check to a set lookup. */
const MAX_KNOWN = 4096

let networks = loopback()
const names = new Set<string>()
/** Allowed domain suffixes, each with its leading dot. */
const domains: string[] = []
const known = new Set<string>()
let isClient = false

function loopback(): BlockList {
  const list = new BlockList()
  list.addSubnet('127.0.0.0', 8, 'ipv4')
  list.addAddress('::1', 'ipv6')
  return list
}

/** A parsed address. */
export interface HostPort {
  host: string
  port: number
}

/** Parses `host:port` or `[IPv6]:port`. Returns null for anything else, including resolver schemes and Unix sockets. */
export function parseAddress(address: string): HostPort | null {
  const match = /^(?:\[([0-9A-Fa-f:.]+)\]|([^:/[\]\s%@]+)):(\d{1,5})$/.exec(address)
  if (match === null || address.length > MAX_ADDRESS_CHARS) return null
  const [, v6, name = v6, digits] = match
  const port = Number(digits)
  if (name === undefined || port < 1 || port > 65_535) return null
  if (v6 !== undefined && isIP(v6) !== 6) return null
  return { host: name, port }
}

/** Formats a host and port as an address. */
export function addressOf({ host, port }: HostPort): string {
  return `${isIP(host) === 6 ? `[${host}]` : host}:${port}`
}

/** Whether an address or host is reachable only from this computer. */
export function isLoopback(address: string): boolean {
  return /^(127\.|\[?::1(\]|$)|localhost(:|$))/.test(address)
}

/** Whether an IP address, in any spelling, is a loopback address. */
export const isLoopbackIp = (ip: string): boolean => loopback().check(ip, isIP(ip) === 6 ? 'ipv6' : 'ipv4')

/**
 * Allows this process to dial the /24 or /64 network of `host`, a local address that a node listens on. If `host` is a
 * name, allows exactly that name. Loopback is always allowed.
 */
export function allowNetworkOf(host: string): void {
  const family = isIP(host)
  if (family === 4) networks.addSubnet(host, 24, 'ipv4')
  else if (family === 6) networks.addSubnet(host, 64, 'ipv6')
  else names.add(host)
}

/** The shortest prefixes that a user may allow: anything wider than a private network is the internet. */
const LEAST_PREFIX = { ipv4: 8, ipv6: 16 } as const
const DOMAIN = /^\*((?:\.[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?){2,})$/

/**
 * Allows this process to dial a network given by the user: `10.244.0.0/16`, `fd00:7::/48`, or a whole domain as in
 * `*.ring.example`. For any other text, allows nothing and returns false.
 */
export function allowNetwork(text: string): boolean {
  const domain = DOMAIN.exec(text.toLowerCase())?.[1]
  if (domain !== undefined && domain.length <= MAX_ADDRESS_CHARS) {
    if (!domains.includes(domain)) domains.push(domain)
    return true
  }
  const [, address = '', digits = ''] = /^([0-9A-Fa-f:.]+)\/(\d{1,3})$/.exec(text) ?? []
  const version = isIP(address)
  if (version === 0) return false
  const family = version === 4 ? 'ipv4' : 'ipv6'
  const prefix = Number(digits)
  if (prefix < LEAST_PREFIX[family] || prefix > (version === 4 ? 32 : 128)) return false
  networks.addSubnet(address, prefix, family)
  return true
}

/**
 * Resets the allowlist to loopback only. For tests that share a process.
 * @internal
 */
export function forgetNetworks(): void {
  networks = loopback()
  names.clear()
  domains.length = 0
  known.clear()
}

/**
 * Runs `read` without the network check. A client outside the ring dials none of the addresses in a reply, so they may
 * be in any network. `read` must be synchronous.
 */
export function readAsClient<T>(read: () => T): T {
  isClient = true
  try {
    return read()
  } finally {
    isClient = false
  }
}

/** Throws ChordError 'invalid' for an address that nodes may not dial. The empty address is padding and passes. */
export function checkAddress(address: string): string {
  if (address === '' || known.has(address)) return address
  const parts = parseAddress(address)
  if (parts === null) throw new ChordError('invalid', `address is not host:port: ${shown(address)}`)
  if (isClient) return address
  const { host } = parts
  const family = isIP(host)
  const allowed = family === 0 ? isAllowedName(host) : networks.check(host, family === 4 ? 'ipv4' : 'ipv6')
  if (!allowed) throw new ChordError('invalid', `address is outside the networks of this ring: ${shown(address)}`)
  if (known.size < MAX_KNOWN) known.add(address)
  return address
}

function isAllowedName(host: string): boolean {
  return names.has(host) || domains.some((domain) => host.length > domain.length && host.endsWith(domain))
}

function shown(address: string): string {
  return address.length > 80 ? `${address.slice(0, 80)}…` : address
}
