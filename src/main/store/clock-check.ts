/**
 * Refuses a folder that was written while the clock was far ahead. Peers would reject its records, so its node could
 * neither hand them off nor replicate them, and their keys would read as missing. The versions cannot simply be
 * lowered: every other copy, also on disks that are offline, would then outrank later writes.
 */
import { MAX_VERSION_AHEAD_MS } from '../../shared/ring/limits'
import type { Store } from '../chord/ports'
import { DiskError } from './disk-error'

const MINUTE_MS = 60_000

/** Throws DiskError `clock` if a peer whose clock shows `nowMs` would reject one of the records. */
export function checkClock(folder: string, store: Pick<Store, 'range'>, nowMs: number): void {
  let latestMs = 0
  for (const { version, forkedAtMs } of store.range('', '')) latestMs = Math.max(latestMs, version.wallMs, forkedAtMs)
  if (latestMs <= nowMs + MAX_VERSION_AHEAD_MS) return
  throw new DiskError(
    'clock',
    `data folder has records dated ${dateOf(latestMs)}, more than a day after this machine's clock ` +
      `(${dateOf(nowMs)}), and stays as it is: ${folder} (correct the clock; if it is right, wait until ` +
      `${dateOf(latestMs - MAX_VERSION_AHEAD_MS + MINUTE_MS)}, or set it to that time once to export the keys)`
  )
}

const dateOf = (ms: number): string => `${new Date(ms).toISOString().slice(0, -8).replace('T', ' ')} UTC`
