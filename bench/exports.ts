/**
 * The cost of each export that a worker thread writes, up to the limit on calls, and the longest stall of the main
 * thread, which sends the parts. Measured in CPU time, so other work on the machine does not count.
 */
import { jsonParts, LongText } from '../src/shared/formats/json-parts'
import { MAX_EXPORT_CALLS, writeSpan } from '../src/main/recorder/exports/formats'
import { packedParts } from '../src/main/recorder/recording-lines'
import type { Report } from './figures'
import { longRecord, takeOf } from './record'

const FORMATS = ['otlp', 'csv', 'shiviz', 'html'] as const

/** Adds the figures for exports at each of `shares` of the call limit. */
export async function exportFigures(report: Report, shares: readonly number[]): Promise<void> {
  const recording = await longRecord(await takeOf(8), ({ info }) => info.rpcs > MAX_EXPORT_CALLS)
  const { fromMs, toMs: endMs, rpcs } = recording.info
  for (const share of shares)
    for (const format of FORMATS) {
      // The call rate is constant throughout the recording.
      const toMs = fromMs + (endMs - fromMs) * ((share * 0.97 * MAX_EXPORT_CALLS) / rpcs)
      const blocks = (await recording.packed(fromMs, toMs)).map(packedParts)
      globalThis.gc?.()
      const before = process.memoryUsage().rss
      const texts: string[] = []
      let [calls, most] = [0, before]
      const usedMs = cpuMs(() =>
        writeSpan({ format, blocks, fromMs, toMs }, (part) => {
          texts.push(part.text)
          calls = part.total
          most = Math.max(most, process.memoryUsage().rss)
        })
      )
      const parts = jsonParts({ text: new LongText(texts) })
      let [heldMs, isDone] = [0, false]
      while (!isDone)
        heldMs = Math.max(
          heldMs,
          cpuMs(() => (isDone = parts.next().done === true))
        )
      report.add({
        name: `export_ms/${format}_${Math.round(calls / 1000)}k`,
        value: usedMs,
        unit: 'ms',
        note: `${(texts.reduce((sum, { length }) => sum + length, 0) / 1e6).toFixed(0)} MB of text, ${((most - before) / 1e6).toFixed(0)} MB more memory; the main thread stalls for ${heldMs.toFixed(0)} ms at most`
      })
    }
}

function cpuMs(work: () => unknown): number {
  const before = process.cpuUsage()
  work()
  const { user, system } = process.cpuUsage(before)
  return (user + system) / 1000
}
