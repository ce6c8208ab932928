/** Warms up a host thread, so that the user's first ring starts quickly. */
import { Host } from './host'
import type { HostOptions } from './protocol'
import { SYSTEM } from './platform/system'

const NODES = 3
const KEYS = 20

/**
 * Starts and stops a small hidden ring. This loads the .proto files and compiles the code that every ring needs: in a
 * cold thread, the first ring takes twice as long as the second.
 */
export async function warmUp(options: HostOptions): Promise<void> {
  const host: Host = new Host(SYSTEM, { ...options, dataDir: null }, () => host.taken())
  try {
    await host.call('start', { count: NODES, ids: [] })
    const value = { encoding: 'utf8' as const, data: 'warm-up' }
    const put = (i: number): Promise<unknown> =>
      host.call('request', { from: null, op: 'put', key: `warm-up-${i}`, id: null, value, ttlMs: 0 })
    await Promise.all(Array.from({ length: KEYS }, (_, i) => put(i)))
  } catch {
    // Ignore the failure: the user's ring will report the same problem.
  } finally {
    await host.close()
  }
}
