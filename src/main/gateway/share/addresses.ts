/** This computer's addresses, ranked by how likely the phones in the room are to reach them. */
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os'
import { readUplinks } from './routes'

/** An interface gets its routes some time after its address. */
const ROUTES_SETTLE_MS = 10_000

/**
 * Best first. `uplink` has a default route; `local` is another network that the computer has joined; `tunnel` has a
 * default route but no hardware address, like a VPN; `virtual` is any other tunnel, or a network that the computer hosts.
 * `translated` stands in for IPv4 on an IPv6-only network, and means something only inside this computer (RFC 7335).
 */
const KINDS = ['uplink', 'local', 'tunnel', 'virtual', 'link-local', 'loopback', 'translated'] as const

export interface OwnAddress {
  address: string
  /** The name of its interface. */
  name: string
  kind: (typeof KINDS)[number]
}

type Interfaces = ReturnType<typeof networkInterfaces>

/** The addresses that a listener can use, best first. `uplinks` come from the routing table. */
export function rankAddresses(interfaces: Interfaces, uplinks: readonly string[]): OwnAddress[] {
  const all = Object.entries(interfaces).flatMap(([name, list = []]) => {
    const route = uplinks.findIndex((via) => via === name || list.some(({ address }) => address === via))
    return list.map((one) => ({ address: one.address, name, kind: kindOf(one, route >= 0), route }))
  })
  const rank = ({ kind }: OwnAddress): number => KINDS.indexOf(kind)
  return all
    // A link-local IPv6 address needs a zone, which browsers do not accept in a URL.
    .filter(({ address }) => !/^(fe80:|::1$)/i.test(address))
    .sort((a, b) => rank(a) - rank(b) || Number(isV6(a.address)) - Number(isV6(b.address)) || a.route - b.route)
    .map(({ address, name, kind }) => ({ address, name, kind }))
}

export const isV6 = (address: string): boolean => address.includes(':')

function kindOf({ address, internal, mac }: NetworkInterfaceInfo, hasDefaultRoute: boolean): OwnAddress['kind'] {
  if (/^192\.0\.0\.[0-7]$/.test(address)) return 'translated'
  if (internal) return 'loopback'
  if (address.startsWith('169.254.')) return 'link-local'
  if (mac === '00:00:00:00:00:00') return hasDefaultRoute ? 'tunnel' : 'virtual'
  if (hasDefaultRoute) return 'uplink'
  // The host of containers or virtual machines takes the first address of their network.
  return /[.:]1$/.test(address) ? 'virtual' : 'local'
}

/** Returns a function that reads the current addresses. It reads the routes only after a change, which may take a process. */
export function addressReader(): () => Promise<OwnAddress[]> {
  let last = { json: '', changedAtMs: 0 }
  let uplinks = Promise.resolve<string[]>([])
  let isSettled = false
  return async () => {
    const interfaces = readInterfaces()
    const json = JSON.stringify(interfaces)
    if (json !== last.json) [last, isSettled] = [{ json, changedAtMs: performance.now() }, false]
    if (!isSettled) uplinks = readUplinks()
    isSettled = performance.now() - last.changedAtMs > ROUTES_SETTLE_MS
    return rankAddresses(interfaces, await uplinks)
  }
}

function readInterfaces(): Interfaces {
  try {
    return networkInterfaces()
  } catch {
    // Some sandboxes forbid the system call.
    return {}
  }
}
