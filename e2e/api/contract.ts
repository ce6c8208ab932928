import { afterEach, describe, expect, it } from 'vitest'
import { FakeLab } from '../../src/main/api/test/fake-lab'
import type { CommandName, ConnectionStatus, LabConnection } from '../../src/shared/api/contract'
import { MAX_UPDATES_AHEAD } from '../../src/shared/api/connection'
import type { Update } from '../../src/shared/model/schemas/stream'

/** An open connection to `lab`, as each transport's test file builds it. */
export interface OpenConnection {
  connection: LabConnection
  close(): Promise<void>
}

/** Collects the updates and statuses that a subscription delivers. */
export function record(connection: LabConnection) {
  const updates: Update[] = []
  const statuses: ConnectionStatus[] = []
  const stop = connection.subscribe(
    (update) => updates.push(update),
    (status) => statuses.push(status)
  )
  const kinds = () => updates.map(({ kind }) => kind)
  return { updates, statuses, kinds, stop }
}

/** The contract of every connection, whatever its transport. Each transport's test file runs it. */
export function describeConnection(name: string, open: (lab: FakeLab) => Promise<OpenConnection>): void {
  describe(`${name} connection`, () => {
    let opened: OpenConnection | undefined
    afterEach(async () => {
      await opened?.close()
      opened = undefined
    })
    async function setUp() {
      const lab = new FakeLab()
      opened = await open(lab)
      const seen = record(opened.connection)
      await expect.poll(() => seen.statuses.at(-1)).toEqual({ state: 'open' })
      await expect.poll(seen.kinds).toContain('state')
      return { lab, connection: opened.connection, seen }
    }

    it('passes commands to the lab and returns its results and errors', async () => {
      const { lab, connection } = await setUp()
      const request = { rate: 0.5, paused: true }
      expect(await connection.call('clock.set', request)).toEqual({ ok: true, value: request })
      expect(await connection.call('node.crash', { node: 'zz' })).toEqual({
        ok: false,
        error: { code: 'not-found', message: 'unknown node: {"node":"zz","confirm":false}' }
      })
      expect(lab.requests.map(({ command }) => command)).toEqual(['clock.set', 'node.crash'])
    })

    it('refuses what is not in the contract, and does not ask the lab', async () => {
      const { lab, connection } = await setUp()
      expect(await connection.call('no.such' as CommandName, {})).toMatchObject({
        ok: false,
        error: { code: 'invalid', message: 'unknown command: no.such' }
      })
      expect(await connection.call('node.addMany', { count: 1e9 })).toMatchObject({
        ok: false,
        error: { code: 'invalid', message: expect.stringContaining('1000000000') }
      })
      expect(lab.requests).toEqual([])
    })

    it('pairs many commands at once with their answers', async () => {
      const { connection } = await setUp()
      const rates = Array.from({ length: 100 }, (_, i) => (i + 1) / 100)
      const replies = await Promise.all(rates.map((rate) => connection.call('clock.set', { rate })))
      expect(replies).toEqual(rates.map((rate) => ({ ok: true, value: { rate } })))
    })

    it('delivers a state first and every batch after it, in order', async () => {
      const { lab, seen } = await setUp()
      for (let i = 0; i < 200; i++) {
        lab.emit()
        if (i % 20 === 0) await expect.poll(() => lastSeq(seen.updates)).toBe(lab.seq)
      }
      await expect.poll(() => lastSeq(seen.updates)).toBe(200)
      expectNoGap(seen.updates)
    })

    it('sends a fresh state when asked for one', async () => {
      const { lab, connection, seen } = await setUp()
      lab.seq = 41
      connection.resync()
      await expect.poll(() => seen.updates.at(-1)).toMatchObject({ kind: 'state', state: { seq: 41 } })
    })

    it('gives a second listener a state first, and stops when told to', async () => {
      const { lab, connection, seen } = await setUp()
      const second = record(connection)
      lab.emit()
      await expect.poll(() => lastSeq(second.updates)).toBe(1)
      expect(second.kinds()[0]).toBe('state')
      second.stop()
      const before = second.updates.length
      lab.emit()
      await expect.poll(() => lastSeq(seen.updates)).toBe(2)
      expect(second.updates).toHaveLength(before)
    })

    it('never has more updates in flight than the limit, and catches up with a state', async () => {
      const { lab, seen } = await setUp()
      // All in one event-loop tick, so the window cannot acknowledge anything in between.
      for (let i = 0; i < 10 * MAX_UPDATES_AHEAD; i++) lab.emit()
      await expect.poll(() => lastSeq(seen.updates)).toBe(10 * MAX_UPDATES_AHEAD)
      expect(seen.updates.length).toBeLessThanOrEqual(2 * MAX_UPDATES_AHEAD)
      expect(seen.updates.at(-1)?.kind).toBe('state')
      expectNoGap(seen.updates)
      lab.emit()
      await expect.poll(() => lastSeq(seen.updates)).toBe(10 * MAX_UPDATES_AHEAD + 1)
    })

    it('unsubscribes from the lab when the window is gone', async () => {
      const { lab } = await setUp()
      expect(lab.listeners.size).toBe(1)
      await opened?.close()
      await expect.poll(() => lab.listeners.size).toBe(0)
    })
  })
}

/** The last event that the updates account for. */
export function lastSeq(updates: Update[]): number | undefined {
  const last = updates.at(-1)
  return last?.kind === 'state' ? last.state.seq : last?.lastSeq
}

function expectNoGap(updates: Update[]): void {
  let seq = -1
  for (const update of updates) {
    if (update.kind === 'batch') expect(update.firstSeq).toBe(seq + 1)
    seq = update.kind === 'state' ? update.state.seq : update.lastSeq
  }
}
