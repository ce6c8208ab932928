/**
 * Fixtures for window tests on a ring with fixed ids. The tests of a worker share a seeded lab on virtual time, and
 * those tagged `@served` or `@first` share a real `torus-lab serve`. Each test starts with its own ring, but the recording
 * continues, so the log still holds events of earlier tests. In the project `web`, each test opens the HTML file
 * instead, and its lab ends with its page.
 */
import { test as base, expect } from '@playwright/test'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { CallFrame, SocketToWindow } from '../../src/shared/api/connection'
import { type ServedLab, serveLab, serveVirtualLab } from '../harness/lab'
import { forgetSavedItems } from '../harness/process'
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

type LabKind = 'virtual' | 'served'

interface Fixtures {
  /** Starts the lab that this test needs, unless it runs already. */
  startShared: () => Promise<SharedLab>
  /** The ring that the test begins with. */
  seed: RingSeed
  /** A connection to the lab that bypasses the window. */
  lab: SocketClient
  /** The window's answered commands. A reply can arrive after its effect is visible, so poll for an expected one. */
  calls: Call[]
  /** Whether the window shows the first steps, as it does to a new user. */
  firstRun: boolean
  /** How long a message takes while the user's own action plays out; null for real time. A first run has the default. */
  messageMs: number | null
  /** The window, open on the seeded ring. */
  win: LabWindow
}

export interface Target {
  /** Where the lab runs: on virtual time, in `torus-lab serve`, or in the HTML file. */
  target: 'virtual' | 'served' | 'web'
}

interface Workers extends Target {
  /** Starts the worker's real or virtual lab on first use. */
  startLab: (kind: LabKind) => Promise<SharedLab>
  labOf: string
  /** Whether the lab saves nodes and keys to disk. */
  keeps: boolean
}

export const test = base.extend<Fixtures, Workers>({
  labOf: ['everybody', { option: true, scope: 'worker' }],
  keeps: [false, { option: true, scope: 'worker' }],
  target: ['served', { option: true, scope: 'worker' }],
  startLab: [
    async ({ labOf: _labOf, keeps }, use) => {
      const folder = keeps ? mkdtempSync(join(tmpdir(), 'torus-lab-data-')) : null
      const started: Partial<Record<LabKind, Promise<SharedLab>>> = {}
      await use((kind) => (started[kind] ??= serveShared(kind, folder)))
      for (const { client, served } of await Promise.all(Object.values(started))) {
        client.close()
        expect(await served.stop(), `exit code of the lab, which printed:\n${served.program.output()}`).toBe(0)
      }
      if (folder !== null) rmSync(folder, { recursive: true, force: true })
    },
    { scope: 'worker', timeout: 60_000 }
  ],
  startShared: ({ startLab, target, keeps }, use, { tags }) => {
    const isServed = target === 'served' || keeps || tags.includes('@served') || tags.includes('@first')
    return use(() => startLab(isServed ? 'served' : 'virtual'))
  },
  seed: [RING_8, { option: true }],
  firstRun: [false, { option: true }],
  messageMs: [null, { option: true }],
  page: async ({ page, firstRun, messageMs }, use) => {
    if (!firstRun)
      await page.addInitScript(
        (slow) => {
          const storageKey = 'torus-lab.preferences'
          // A served lab moves the preferences to its folder, and a reload must not undo the test's changes.
          if (localStorage.getItem(storageKey) === null && localStorage.getItem('test.isPrepared') === null)
            localStorage.setItem(storageKey, JSON.stringify({ callout: 7, ...slow }))
          localStorage.setItem('test.isPrepared', 'true')
        },
        messageMs === null ? { slowMotion: 'off' } : { messageMs }
      )
    const errors: string[] = []
    page.on('pageerror', (error) => errors.push(error.stack ?? error.message))
    await use(page)
    expect(errors, 'errors in the page').toEqual([])
  },
  lab: async ({ target, startShared, page, seed, calls: _calls }, use) => {
    const client = target === 'web' ? await tapLab(page, { isHeld: true }) : (await startShared()).client
    if (target === 'web') await page.goto(WEB_URL)
    // Settings would otherwise carry over from another test.
    else await client.call('settings.set', { keepData: false }).then(() => client.call('settings.reset', {}))
    await seedLab(client, seed)
    await use(client)
  },
  calls: async ({ target, page }, use) => {
    const calls: Call[] = []
    const sent = new Map<number, CallFrame>()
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
      forgetSavedItems()
      await context.addCookies([session.cookie])
      await page.addInitScript((secret) => localStorage.setItem('torus-lab.door', secret), session.secret)
      await page.goto(served.origin)
    }
    const win = new LabWindow(page)
    await expect(win.health).toHaveAttribute('data-live', String(seed.ids.length))
    await use(win)
  }
})

async function serveShared(kind: LabKind, folder: string | null): Promise<SharedLab> {
  const data = folder === null ? [] : [`--data=${folder}`]
  const served = await (kind === 'virtual' ? serveVirtualLab() : serveLab({ nodes: 0, sampleKeys: 0 }, data))
  const session = await enterLab(served.link, served.origin)
  return { served, session, client: await SocketClient.open(served.origin, session) }
}

/** Replaces the lab's ring with the seed's and waits until it has converged. */
export async function seedLab(client: SocketClient, seed: RingSeed): Promise<void> {
  if (seed.ids.length === 0) {
    await client.call('lab.reset', { confirm: true, replicas: seed.replicas ?? 1 })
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
    .toMatchObject({ level: 'ideal', live: seed.ids.length, joining: 0, behind: [] })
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
