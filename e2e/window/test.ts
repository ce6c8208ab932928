/**
 * Fixtures for window tests on a ring with fixed ids. One lab serves all tests of a worker. Each test starts with its
 * own ring and fresh servers, but the recording continues, so the log still holds events of earlier tests.
 */
import { test as base, expect } from '@playwright/test'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Reply } from '../../src/shared/api/contract'
import type { CallFrame, SocketToWindow } from '../../src/shared/api/connection'
import { type ServedLab, serveLab } from '../harness/lab'
import { SocketClient, type LabSession, enterLab } from './client'
import { LabWindow } from './lab-window'
import { RING_8, type RingSeed, snapshotOf } from './ring'

/** A different `labOf` gets a different lab, for tests that count events since the lab started. */
interface SharedLab {
  served: ServedLab
  client: SocketClient
  session: LabSession
}

/** A command that the window sent, and its reply. */
export interface Call {
  command: string
  request: unknown
  reply: Reply
}

interface Fixtures {
  /** The ring that the test begins with. */
  seed: RingSeed
  /** A connection to the lab that bypasses the window. */
  lab: SocketClient
  /** Commands that the window sent so far and that were answered. */
  calls: Call[]
  /** Whether the window shows the first steps, as it does to a new user. */
  firstRun: boolean
  /** The window, open on the seeded ring. */
  win: LabWindow
}

interface Workers {
  shared: SharedLab
  labOf: string
  /** Whether the lab saves nodes and keys to disk. */
  keeps: boolean
}

export const test = base.extend<Fixtures, Workers>({
  labOf: ['everybody', { option: true, scope: 'worker' }],
  keeps: [false, { option: true, scope: 'worker' }],
  shared: [
    async ({ labOf: _labOf, keeps }, use) => {
      const folder = keeps ? mkdtempSync(join(tmpdir(), 'torus-lab-data-')) : null
      const served = await serveLab({ nodes: 0, sampleKeys: 0 }, folder === null ? [] : [`--data=${folder}`])
      const session = await enterLab(served.link, served.origin)
      const client = await SocketClient.open(served.origin, session)
      await use({ served, client, session })
      client.close()
      expect(await served.stop(), 'exit code of the lab').toBe(0)
      if (folder !== null) rmSync(folder, { recursive: true, force: true })
    },
    { scope: 'worker', timeout: 60_000 }
  ],
  seed: [RING_8, { option: true }],
  firstRun: [false, { option: true }],
  lab: async ({ shared, seed }, use) => {
    // Settings would otherwise carry over from another test.
    await shared.client.call('settings.reset', {})
    await seedLab(shared.client, seed)
    await use(shared.client)
  },
  calls: async ({ page }, use) => {
    const calls: Call[] = []
    const sent = new Map<number, CallFrame>()
    // Listen from the start so that file choosers are intercepted; a listener added with the click may be too late.
    page.on('filechooser', () => undefined)
    page.on('websocket', (socket) => {
      socket.on('framesent', ({ payload }) => {
        const frame = JSON.parse(String(payload)) as CallFrame | { t: 'ack' }
        if (frame.t === 'call') sent.set(frame.id, frame)
      })
      socket.on('framereceived', ({ payload }) => {
        const frame = JSON.parse(String(payload)) as SocketToWindow
        const call = frame.t === 'reply' ? sent.get(frame.id) : undefined
        if (frame.t === 'reply' && call !== undefined)
          calls.push({ command: call.command, request: call.request, reply: frame.reply })
      })
    })
    await use(calls)
  },
  win: async ({ page, context, lab: _lab, shared, seed, firstRun, calls: _calls }, use) => {
    const errors: string[] = []
    page.on('pageerror', (error) => errors.push(error.stack ?? error.message))
    // Without a listener from the start, the browser may handle the first chooser itself.
    page.on('filechooser', () => {})
    await context.addCookies([shared.session.cookie])
    await page.addInitScript((secret) => localStorage.setItem('torus-lab.door', secret), shared.session.secret)
    if (!firstRun)
      await page.addInitScript(() => {
        const storageKey = 'torus-lab.preferences'
        if (localStorage.getItem(storageKey) === null) localStorage.setItem(storageKey, '{"callout":7}')
      })
    await page.goto(shared.served.origin)
    const win = new LabWindow(page)
    await expect(win.health).toContainText(startOfHealth(seed.ids.length))
    await use(win)
    expect(errors, 'errors in the page').toEqual([])
  }
})

const startOfHealth = (nodes: number): string =>
  nodes === 0 ? 'No nodes running' : nodes === 1 ? '1 node' : `${nodes} nodes`

/** Replaces the lab's ring with the seed's and waits until it has converged. */
export async function seedLab(client: SocketClient, seed: RingSeed): Promise<void> {
  if (seed.ids.length === 0) {
    await client.call('lab.reset', { confirm: true, replicas: seed.copies ?? 1 })
    return
  }
  await client.call('snapshot.restore', { text: JSON.stringify(snapshotOf(seed)), confirm: true })
  await expect
    .poll(async () => (await client.call('lab.state', {})).health, {
      message: 'the seeded ring, its fingers included',
      // 256 nodes take a while on a busy machine.
      timeout: 120_000,
      // Every test waits here, and most rings converge within half a second.
      intervals: [50]
    })
    .toMatchObject({ sentence: expect.stringContaining('ring ideal'), behind: [] })
}

/** The state that a refused command must not change. */
export async function fingerprint(client: SocketClient): Promise<object> {
  const { nodes, keys, clock, faults, settings } = await client.call('lab.state', {})
  const { rows } = await client.call('key.list', { limit: 1000 })
  return {
    nodes: nodes.map(({ id, port, state }) => ({ id, port, state })),
    keys,
    rows: rows.map(({ key, size, expiresAt }) => ({ key, size, expiresAt })),
    clock,
    faults: faults.map(({ what }) => what),
    settings
  }
}

export { expect }
