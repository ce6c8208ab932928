/** Measures the memory that the test's process retains. */
import { setImmediate } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

export const MIB = 1024 * 1024

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void

/** The heap and the buffers after a collection. */
export async function usedBytes(): Promise<number> {
  // Buffers are freed after the collection that finds them unreachable.
  for (let i = 0; i < 2; i++) {
    await setImmediate()
    collect()
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

/** The resident memory after a collection, without the heap's free space. Unlike `usedBytes`, it includes native memory. */
export async function residentBytes(): Promise<number> {
  await usedBytes()
  const { rss, heapTotal, heapUsed } = process.memoryUsage()
  return rss - (heapTotal - heapUsed)
}
