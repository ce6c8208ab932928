/**
 * Fuzzes a live ring through its gRPC ports and its gateway. The process must survive, the ring and every value must be
 * unchanged, memory must stay bounded, and the event loop must stay responsive.
 * `npm run fuzz -- --messages N --seed S` runs it for longer.
 */
import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { afterEach, expect, it } from 'vitest'
import type { Lab } from '../../src/main/lab/lab'
import { inlineLab, ok, settled } from '../../src/main/lab/test/testing'
import { type Gateway, openGateway } from '../../src/main/gateway/server'
import { MIB, residentBytes } from '../../src/main/util/test/memory'
import { attack } from './attack'

const NODES = 6
const KEYS = 100
const MESSAGES = Number(process.env['FUZZ_MESSAGES'] ?? (process.env['CI'] ? 6000 : 2000))
const SEED = Number(process.env['FUZZ_SEED'] ?? 20_011)
/** More than the ring, its keys and the allocator need. A per-message leak soon exceeds it. */
const MAX_GROWTH_BYTES = 300 * MIB
/** The longest that a message may block the event loop, in ms. Far more than a busy machine adds. */
const MAX_LAG_MS = 5000

let lab: Lab | undefined
let gateway: Gateway | undefined
afterEach(async () => {
  await gateway?.close()
  await lab?.close()
})

it(
  `leaves the ring as it was: ${MESSAGES} messages, seed ${SEED}`,
  async () => {
    process.stdout.write(`fuzz: npm run fuzz -- --messages ${MESSAGES} --seed ${SEED}\n`)
    lab = inlineLab()
    await ok(lab, 'lab.start', { count: NODES, sampleKeys: KEYS })
    const before = await settled(lab, NODES)
    await expect.poll(() => lab?.model.state().keys).toBe(KEYS)
    const { rows } = await ok(lab, 'key.list', { limit: KEYS })
    const values = new Map<string, string>()
    for (const { key } of rows) values.set(key, (await ok(lab, 'key.get', { key })).value?.data ?? '')
    const folder = mkdtempSync(join(tmpdir(), 'fuzz-'))
    writeFileSync(join(folder, 'index.html'), '<title>lab</title>')
    const faults: string[] = []
    gateway = await openGateway({ lab, rendererDir: folder, port: 0, onFault: (fault) => faults.push(fault) })

    const bytesBefore = await residentBytes()
    const lag = monitorEventLoopDelay({ resolution: 20 })
    lag.enable()
    const nodes = before.nodes.map(({ id, address }) => ({ id, address }))
    const counts = await attack({ nodes, keyIds: rows.map(({ id }) => id), httpPorts: [gateway.port] }, SEED, MESSAGES)
    lag.disable()

    for (const [what, count] of counts) expect(count, what).toBeGreaterThan(0)
    expect(lag.max / 1e6, 'event loop, ms').toBeLessThan(MAX_LAG_MS)
    expect((await residentBytes()) - bytesBefore, 'memory').toBeLessThan(MAX_GROWTH_BYTES)
    const after = await settled(lab, NODES)
    const pointers = (state: typeof before): object[] =>
      state.nodes.map(({ id, address, state: is, predecessor, successors }) => ({
        id,
        address,
        is,
        predecessor,
        successors
      }))
    expect(pointers(after)).toEqual(pointers(before))
    for (const [key, value] of values) expect((await ok(lab, 'key.get', { key })).value?.data, key).toBe(value)
    expect(after.health.lostKeys).toBe(0)
    expect(faults).toEqual([])
    expect((await fetch(`http://127.0.0.1:${gateway.port}/`)).status).toBe(401)
  },
  600_000 + MESSAGES * 20
)
