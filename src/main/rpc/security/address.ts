/** Which addresses a node dials. A stranger's message may name any, so each is checked where it enters. */
import { BlockList, isIP } from 'node:net'
import { ChordError } from '../../chord/errors'

/** Longer than any `[IPv6]:port`, and than names of hosts. */
const MAX_ADDRESS_CHARS = 280
/** Addresses that were found good, so that the usual one costs a look into a set. */
const MAX_KNOWN = 4096

let networks = loopback()
const names = new Set<string>()
/** Ends of names that are allowed with whatever stands before them, each with its leading dot. */
const domains: string[] = []
const known = new Set<string>()
let isClient = false

function loopback(): BlockList {
  const list = new BlockList()
  list.addSubnet('127.0.0.0', 8, 'ipv4')
  list.addAddress('::1', 'ipv6')
  return list
}

/** Host and port of an address. */
export interface HostPort {
  host: string
  port: number
}

/** Takes `host:port` or `[IPv6]:port` apart; null for anything else, schemes of resolvers and sockets of files included. */
export function parseAddress(address: string): HostPort | null {
  const match = /^(?:\[([0-9A-Fa-f:.]+)\]|([^:/[\]\s%@]+)):(\d{1,5})$/.exec(address)
  if (match === null || address.length > MAX_ADDRESS_CHARS) return null
  const [, v6, name = v6, digits] = match
  const port = Number(digits)
  if (name === undefined || port < 1 || port > 65_535) return null
  if (v6 !== undefined && isIP(v6) !== 6) return null
  return { host: name, port }
}

/** Host and port as an address. */
export function addressOf({ host, port }: HostPort): string {
  return `${isIP(host) === 6 ? `[${host}]` : host}:${port}`
}

/** Whether an address or a host is one that this machine alone reaches. */
export function isLoopback(address: string): boolean {
  return /^(127\.|\[?::1(\]|$)|localhost(:|$))/.test(address)
}

/**
 * Lets nodes of this process dial the network of `host`, an address of this machine that a node listens on: its /24, or
 * its /64. This machine's loopback is always allowed. A name is allowed as it stands.
 */
export function allowNetworkOf(host: string): void {
  const family = isIP(host)
  if (family === 4) networks.addSubnet(host, 24, 'ipv4')
  else if (family === 6) networks.addSubnet(host, 64, 'ipv6')
  else names.add(host)
}

/** Widest networks that a person may allow: more than any private one is the internet. */
const LEAST_PREFIX = { ipv4: 8, ipv6: 16 } as const
const DOMAIN = /^\*((?:\.[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?){2,})$/

/**
 * Lets nodes of this process dial a network that a person names: `10.244.0.0/16`, `fd00:7::/48`, or all names of a domain as
 * `*.ring.example`. Returns false, and allows nothing, for any other text.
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
 * Allows loopback alone again, as at the start of the process. For tests that share a process.
 * @internal
 */
export function forgetNetworks(): void {
  networks = loopback()
  names.clear()
  domains.length = 0
  known.clear()
}

/**
 * Reads what a node answers to a client outside the ring, which dials none of the addresses in it: they may be of any
 * network. `read` must not wait for anything.
 */
export function readAsClient<T>(read: () => T): T {
  isClient = true
  try {
    return read()
  } finally {
    isClient = false
  }
}

/** Refuses an address that no node may dial. Throws ChordError 'invalid' naming it. The empty one is padding. */
export function checkAddress(address: string): string {
  if (address === '' || known.has(address)) return address
  const parts = parseAddress(address)
  if (parts === null) throw new ChordError('invalid', `address is not host:port: ${shown(address)}`)
  if (isClient) return address
  const { host } = parts
  const family = isIP(host)
  const allowed = family === 0 ? isAllowedName(host) : networks.check(host, family === 4 ? 'ipv4' : 'ipv6')
  if (!allowed) throw new ChordError('invalid', `address is of no network of this ring: ${shown(address)}`)
  if (known.size < MAX_KNOWN) known.add(address)
  return address
}

function isAllowedName(host: string): boolean {
  return names.has(host) || domains.some((domain) => host.length > domain.length && host.endsWith(domain))
}

function shown(address: string): string {
  return address.length > 80 ? `${address.slice(0, 80)}…` : address
}
