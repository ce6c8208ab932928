/** Measures the memory that the test's process retains. */
import { setImmediate } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect } from 'vitest'

export const MIB = 1024 * 1024

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as NodeJS.GCFunction

/** The heap and the buffers after a collection. */
export async function usedBytes(): Promise<number> {
  expect(expect.getState().testPath, 'earlier files of a shared process change the figures').toContain('.isolated.')
  // Buffers are freed after the collection that finds them unreachable.
  for (let i = 0; i < 2; i++) {
    await setImmediate()
    collect()
  }
  // `external` includes the buffers. Electron reports 0 for `arrayBuffers`.
  const { heapUsed, external } = process.memoryUsage()
  return heapUsed + external
}

/** The resident memory after a collection. Unlike `usedBytes`, it includes native memory. */
export async function residentBytes(): Promise<number> {
  await usedBytes()
  // After an ordinary collection, V8 keeps hundreds of MiB of free pages that its statistics do not show.
  collect({ type: 'major', execution: 'sync', flavor: 'last-resort' })
  return process.memoryUsage.rss()
}
