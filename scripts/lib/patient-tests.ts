/** Setup for all unit tests, so that they are repeatable and pass on a busy computer. */
import * as fc from 'fast-check'
import { vi } from 'vitest'
import { TEST_DEADLINE_MS } from '../../src/main/util/test/deadline'

// An unexpected exception fails the run, instead of crashing one node (src/main/host/platform/containment.ts).
process.env['TORUS_LAB_STRICT'] = '1'

/** A fixed seed by default; `npm run nightly` uses others. */
fc.configureGlobal({ seed: Number(process.env['FUZZ_SEED'] ?? 1) })

const { waitFor, waitUntil } = vi

interface Wait {
  timeout?: number
  interval?: number
}

const patient = (options: number | Wait = {}): Wait => ({
  ...{ timeout: TEST_DEADLINE_MS, interval: 20 },
  ...(typeof options === 'number' ? { timeout: options } : options)
})

vi.waitFor = (callback, options) => waitFor(callback, patient(options))
vi.waitUntil = (callback, options) => waitUntil(callback, patient(options))
