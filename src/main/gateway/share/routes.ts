/** Finds the interfaces that have a default route, from the system's IPv4 routing table. It sends no packet. */
import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { isIPv4 } from 'node:net'
import { promisify } from 'node:util'
import { windowsTool } from '../../util/windows-tool'

const COMMAND_TIMEOUT_MS = 3000

/** A route through a gateway. `via` is the interface's name or, on Windows, its address. */
interface Route {
  to: 'default' | 'host' | 'network'
  via: string
  metric: number
}

/** Each takes the columns of one row. Headings are translated on Windows, so rows are recognized by their shape. */
const PARSERS: Partial<Record<NodeJS.Platform, (columns: string[]) => Route | null>> = {
  linux: ([via = '', , gateway = '', , , , metric, mask]) => {
    if (!/^[\dA-F]{8}$/.test(gateway) || gateway === '00000000') return null
    return {
      to: mask === '00000000' ? 'default' : mask === 'FFFFFFFF' ? 'host' : 'network',
      via,
      metric: Number(metric)
    }
  },
  // The rows are in order of preference. Older versions have two counters before the interface.
  darwin: ([destination, gateway = '', flags = '', ...rest]) => {
    const via = rest.find((column) => /^[a-z]/.test(column))
    if (!isIPv4(gateway) || !flags.includes('G') || via === undefined) return null
    return { to: destination === 'default' ? 'default' : 'network', via, metric: 0 }
  },
  win32: ([, mask, gateway = '', via = '', metric]) => {
    if (!isIPv4(gateway) || !isIPv4(via)) return null
    const to = mask === '0.0.0.0' ? 'default' : mask === '255.255.255.255' ? 'host' : 'network'
    return { to, via, metric: Number(metric) }
  }
}

/** The interfaces with a default route in a routing table, by name or address, best first. */
export function uplinksIn(table: string, platform: NodeJS.Platform): string[] {
  const routes = table.split('\n').flatMap((row) => PARSERS[platform]?.(row.trim().split(/\s+/)) ?? [])
  // A VPN that takes the default route keeps a route to its own server through the real network.
  const hasHostRoute = ({ via }: Route): number => Number(routes.some((one) => one.to === 'host' && one.via === via))
  return routes
    .filter(({ to }) => to === 'default')
    .sort((a, b) => hasHostRoute(b) - hasHostRoute(a) || a.metric - b.metric)
    .map(({ via }) => via)
}

/** This computer's uplinks; none if its routing table cannot be read. */
export async function readUplinks(): Promise<string[]> {
  return uplinksIn(await readTable().catch(() => ''), process.platform)
}

async function readTable(): Promise<string> {
  if (process.platform === 'darwin') return outputOf('/usr/sbin/netstat', ['-rn', '-f', 'inet'])
  if (process.platform !== 'win32') return readFile('/proc/self/net/route', 'utf8')
  return outputOf(windowsTool('route.exe'), ['print', '-4'])
}

async function outputOf(program: string, args: string[]): Promise<string> {
  return (await promisify(execFile)(program, args, { timeout: COMMAND_TIMEOUT_MS, windowsHide: true })).stdout
}
