/** The addresses of this computer, and the links that lead viewers to it. */
import { networkInterfaces } from 'node:os'
import type { ShareStatus } from '../../../shared/api/share'

/** Interfaces of containers, virtual machines and tunnels, which the phones in a room rarely reach. */
const VIRTUAL = /^(docker|br-|veth|virbr|vmnet|vboxnet|vEthernet|bridge|utun|tun|tap|wg|tailscale|zt)/i

/** The addresses that a listener can use: physical before virtual, IPv4 before IPv6, and loopback last. */
export function ownAddresses(interfaces = readInterfaces()): ShareStatus['addresses'] {
  const all = Object.entries(interfaces).flatMap(([name, list = []]) => list.map((one) => ({ ...one, name })))
  const rank = ({ internal, name, address }: (typeof all)[number]): number =>
    (internal ? 4 : 0) + (VIRTUAL.test(name) ? 2 : 0) + (address.includes(':') ? 1 : 0)
  return (
    all
      // A link-local IPv6 address needs a zone, which browsers do not accept in a URL.
      .filter(({ address }) => !/^(fe80:|::1$)/i.test(address))
      .sort((a, b) => rank(a) - rank(b))
      .map(({ address, name }) => ({ address, name }))
  )
}

function readInterfaces(): ReturnType<typeof networkInterfaces> {
  try {
    return networkInterfaces()
  } catch {
    // Some sandboxes forbid the system call.
    return {}
  }
}

/** The URLs of a listener, without the final slash. One on all addresses has a URL for each. */
export function urlsOf(host: string, port: number): string[] {
  const own = ownAddresses().map(({ address }) => address)
  const all = host === '::' ? own : host === '0.0.0.0' ? own.filter((address) => !address.includes(':')) : [host]
  return (all.length > 0 ? all : ['127.0.0.1']).map((one) => `http://${one.includes(':') ? `[${one}]` : one}:${port}`)
}

/** The address of a reverse proxy, without the final slash. Throws if the text is not one. */
export function proxyUrlOf(text: string): string {
  try {
    const { protocol, origin, pathname, href } = new URL(text)
    if (/^https?:$/.test(protocol) && href === origin + pathname) return href.replace(/\/+$/, '')
  } catch {
    // Reported below.
  }
  throw new Error(`public address is not a URL such as https://ring.example.edu: ${text}`)
}
