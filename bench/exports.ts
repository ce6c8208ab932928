/**
 * What each export costs that a thread of its own writes, up to the most calls that it may have; and how long the main thread
 * is held up at most, which sends its parts. In processor time: other work on the machine does not count.
 */
import { jsonParts, LongText } from '../src/shared/formats/json-parts'
import { MAX_EXPORT_CALLS, writeSpan } from '../src/main/recorder/exports/formats'
import { packedParts } from '../src/main/recorder/recording-lines'
import type { Report } from './figures'
import { longRecord, takeOf } from './record'

const FORMATS = ['otlp', 'csv', 'shiviz', 'html'] as const

/** Adds the figures of exports with `shares` of the most calls. */
export async function exportFigures(report: Report, shares: readonly number[]): Promise<void> {
  const record = await longRecord(await takeOf(8), ({ info }) => info.rpcs > MAX_EXPORT_CALLS)
  const { fromMs, toMs: endMs, rpcs } = record.info
  for (const share of shares)
    for (const format of FORMATS) {
      // As many calls a second all along.
      const toMs = fromMs + (endMs - fromMs) * ((share * 0.97 * MAX_EXPORT_CALLS) / rpcs)
      const blocks = (await record.packed(fromMs, toMs)).map(packedParts)
      globalThis.gc?.()
      const before = process.memoryUsage().rss
      const texts: string[] = []
      let [calls, most] = [0, before]
      const usedMs = processorMs(() =>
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
          processorMs(() => (isDone = parts.next().done === true))
        )
      report.add({
        name: `export_ms/${format}_${Math.round(calls / 1000)}k`,
        value: usedMs,
        unit: 'ms',
        note: `${(texts.reduce((sum, { length }) => sum + length, 0) / 1e6).toFixed(0)} MB of text, ${((most - before) / 1e6).toFixed(0)} MB of memory more; the main thread is held up for ${heldMs.toFixed(0)} ms at most`
      })
    }
}

function processorMs(work: () => unknown): number {
  const before = process.cpuUsage()
  work()
  const { user, system } = process.cpuUsage(before)
  return (user + system) / 1000
}
