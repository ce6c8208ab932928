/** The end of a torture run: waits for the ring to settle, and then reads every key. */
import { plural } from '../../../shared/util/words'
import type { Lab } from '../../lab/lab'
import type { Clients } from './clients'
import { judgeKey, type KeyVerdict } from './judge'
import type { QuietPhase, TortureOutcome } from './report'

/** A ring that takes longer to settle fails the run. */
const QUIET_LIMIT_MS = 60_000
/** How much longer the final reads wait for such a ring. Until it settles, whichever keys come first go unanswered. */
const LATE_LIMIT_MINUTES = 15
/** The time limit for each key to answer. */
const READ_LIMIT_MS = 15_000

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

/** Stops the clients and judges their keys. `onLate` gets a notice before a long wait. */
export async function endRun(
  lab: Pick<Lab, 'model'>,
  clients: Pick<Clients, 'keys' | 'read' | 'stop'>,
  lastFaultMs: number,
  onLate: (notice: string) => void
): Promise<Pick<TortureOutcome, 'keys' | 'rest' | 'lateRest'>> {
  const [rest] = await Promise.all([untilQuiet(lab, lastFaultMs, QUIET_LIMIT_MS), clients.stop()])
  let lateRest: QuietPhase | null = null
  if (rest.missing !== null) {
    onLate(`not at rest: the final reads wait for up to ${LATE_LIMIT_MINUTES} minutes`)
    lateRest = await untilQuiet(lab, lastFaultMs, rest.tookMs + LATE_LIMIT_MINUTES * 60_000)
  }
  const keys: KeyVerdict[] = []
  for (const [key, { history }] of clients.keys) keys.push(judgeKey(key, history, await finalRead(clients, key)))
  return { keys, rest, lateRest }
}

/** Resolves when all successor lists, predecessors, fingers and ranges are correct, or on timeout. */
async function untilQuiet(lab: Pick<Lab, 'model'>, sinceMs: number, limitMs: number): Promise<QuietPhase> {
  for (;;) {
    const { health, transfers } = lab.model.state()
    const moving = transfers.filter((one) => one.state === 'moving').length
    const tookMs = performance.now() - sinceMs
    if (health.joining + health.behind.length + moving === 0) return { tookMs, missing: null }
    if (tookMs > limitMs) {
      const missing = `${plural(health.behind.length, 'node')} behind, ${health.joining} joining, ${plural(moving, 'range')} in transfer`
      return { tookMs, missing }
    }
    await pause(20)
  }
}

/** Resolves to null once the key has been read, or to the last error after the time limit. */
async function finalRead(clients: Pick<Clients, 'read'>, key: string): Promise<string | null> {
  const endMs = performance.now() + READ_LIMIT_MS
  for (;;) {
    const error = await clients.read(key)
    if (error === null || performance.now() >= endMs) return error
    await pause(50)
  }
}
