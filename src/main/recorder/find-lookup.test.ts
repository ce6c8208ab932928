import { expect, test } from 'vitest'
import type { LabState, LookupView } from '../../shared/model/types'
import type { Batch } from '../../shared/model/schemas/stream'
import { lookupIn } from './find-lookup'
import { Recording } from './recording'

const EMPTY = { seq: 0, atMs: 0, nodes: [], transfers: [], tasks: [], keys: 0, density: [] } as unknown as LabState

/** Lookups 1 to 200, a second each. */
async function recorded(options: ConstructorParameters<typeof Recording>[1]): Promise<Recording> {
  const recording = new Recording(EMPTY, options)
  for (let n = 1; n <= 200; n++) {
    const atMs = n * 1000
    const lookup = { lookup: String(n), op: 'get', key: `k${n}`, atMs } as LookupView
    const events: Batch['events'] = [{ type: 'lookup', lookup, seq: n, atMs }]
    const changes = { nodes: [], removedNodes: [], transfers: [], tasks: [], droppedPulses: 0, rpcs: 0 }
    recording.append({ kind: 'batch', firstSeq: n, lastSeq: n, atMs, events, ...changes })
    // Blocks are thinned once they are packed.
    if (n % 10 === 0) await recording.settled()
  }
  return recording
}

test('a lookup is found by its number anywhere in the recording, including thinned blocks', async () => {
  const whole = await recorded({ blockMs: 10_000 })
  expect(whole.searched.length).toBeGreaterThan(10)
  for (const n of ['1', '7', '107', '200']) expect((await lookupIn(whole.searched, n))?.key).toBe(`k${n}`)
  expect(await lookupIn(whole.searched, '201')).toBeNull()

  const { searched, info } = await recorded({ blockMs: 10_000, budgetBytes: 5000 })
  expect(info.stretches[0]?.detail).toBe('coarse')
  const oldest = String(info.fromSeq + 1)
  expect((await lookupIn(searched, oldest))?.lookup).toBe(oldest)
})
