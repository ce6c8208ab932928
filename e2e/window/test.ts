/**
 * Fixtures for window tests on a ring with fixed ids. One served lab is shared by all tests of a worker. Each test
 * starts with its own ring and fresh servers, but the recording continues, so the log still holds events of earlier
 * tests. In the project `web`, each test opens the HTML file instead, and its lab ends with its page.
 */
import { test as base, expect } from '@playwright/test'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { CallFrame, SocketToWindow } from '../../src/shared/api/connection'
import { type ServedLab, serveLab } from '../harness/lab'
import { tapLab, WEB_URL } from '../harness/web'
import { type Call, SocketClient, type LabSession, enterLab } from './client'
import { LabWindow } from './lab-window'
import { RING_8, type RingSeed, snapshotOf } from './ring'

/** A different `labOf` gets a different lab, for tests that count events since the lab started. */
interface SharedLab {
  served: ServedLab
  client: SocketClient
  session: LabSession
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
  /** Whether walkthroughs start by themselves. On a first run they always do. */
  explains: boolean
  /** The window, open on the seeded ring. */
  win: LabWindow
}

export interface Target {
  /** Where the lab runs: in `torus-lab serve`, or in the HTML file. */
  target: 'served' | 'web'
}

interface Workers extends Target {
  /** Starts the served lab on first use. */
  startShared: () => Promise<SharedLab>
  shared: SharedLab
  labOf: string
  /** Whether the lab saves nodes and keys to disk. */
  keeps: boolean
}

export const test = base.extend<Fixtures, Workers>({
  labOf: ['everybody', { option: true, scope: 'worker' }],
  keeps: [false, { option: true, scope: 'worker' }],
  target: ['served', { option: true, scope: 'worker' }],
  startShared: [
    async ({ labOf: _labOf, keeps }, use) => {
      const folder = keeps ? mkdtempSync(join(tmpdir(), 'torus-lab-data-')) : null
      let started: Promise<SharedLab> | undefined
      await use(() => (started ??= serveShared(folder)))
      if (started !== undefined) {
        const { client, served } = await started
        client.close()
        expect(await served.stop(), 'exit code of the lab').toBe(0)
      }
      if (folder !== null) rmSync(folder, { recursive: true, force: true })
    },
    { scope: 'worker', timeout: 60_000 }
  ],
  shared: [async ({ startShared }, use) => use(await startShared()), { scope: 'worker' }],
  seed: [RING_8, { option: true }],
  firstRun: [false, { option: true }],
  explains: [false, { option: true }],
  page: async ({ page, firstRun, explains }, use) => {
    if (!firstRun)
      await page.addInitScript((explain) => {
        const storageKey = 'torus-lab.preferences'
        if (localStorage.getItem(storageKey) === null)
          localStorage.setItem(storageKey, JSON.stringify({ callout: 7, explain }))
      }, explains)
    const errors: string[] = []
    page.on('pageerror', (error) => errors.push(error.stack ?? error.message))
    await use(page)
    expect(errors, 'errors in the page').toEqual([])
  },
  lab: async ({ target, startShared, page, seed, calls: _calls }, use) => {
    const client = target === 'web' ? await tapLab(page, { isHeld: true }) : (await startShared()).client
    if (target === 'web') await page.goto(WEB_URL)
    // Settings would otherwise carry over from another test.
    else await client.call('settings.reset', {})
    await seedLab(client, seed)
    await use(client)
  },
  calls: async ({ target, page }, use) => {
    const calls: Call[] = []
    const sent = new Map<number, CallFrame>()
    // Listen from the start so that file choosers are intercepted; a listener added with the click may be too late.
    page.on('filechooser', () => undefined)
    if (target === 'web') await page.exposeFunction('reportCall', (call: Call) => void calls.push(call))
    page.on('websocket', (socket) => {
      socket.on('framesent', ({ payload }) => {
        const frame = JSON.parse(String(payload)) as CallFrame | { t: 'ack' }
        if (frame.t === 'call') sent.set(frame.id, frame)
      })
      socket.on('framereceived', ({ payload }) => {
        if (String(payload).startsWith('{"t":"update"')) return
        const frame = JSON.parse(String(payload)) as SocketToWindow
        const call = frame.t === 'reply' ? sent.get(frame.id) : undefined
        if (frame.t === 'reply' && call !== undefined)
          calls.push({ command: call.command, request: call.request, reply: frame.reply })
      })
    })
    await use(calls)
  },
  win: async ({ target, page, context, lab: _lab, startShared, seed }, use) => {
    if (target === 'web') await page.evaluate(() => window.labTap.release())
    else {
      const { session, served } = await startShared()
      await context.addCookies([session.cookie])
      await page.addInitScript((secret) => localStorage.setItem('torus-lab.door', secret), session.secret)
      await page.goto(served.origin)
    }
    const win = new LabWindow(page)
    await expect(win.health).toContainText(startOfHealth(seed.ids.length))
    await use(win)
  }
})

async function serveShared(folder: string | null): Promise<SharedLab> {
  const served = await serveLab({ nodes: 0, sampleKeys: 0 }, folder === null ? [] : [`--data=${folder}`])
  const session = await enterLab(served.link, served.origin)
  return { served, session, client: await SocketClient.open(served.origin, session) }
}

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

export { type Call, expect }
