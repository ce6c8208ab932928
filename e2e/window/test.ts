/**
 * Tests of the window on a ring with chosen ids. One lab serves all tests of a worker; each test begins with its own
 * ring, and fresh servers; the record goes on, so what is told of earlier tests stays in the log.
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

/** Workers of another `labOf` have another lab: for tests that count what happened since a lab began. */
interface SharedLab {
  served: ServedLab
  client: SocketClient
  session: LabSession
}

/** A command that the window sent, with what came back. */
export interface Call {
  command: string
  request: unknown
  reply: Reply
}

interface Fixtures {
  /** The ring that the test begins with. */
  seed: RingSeed
  /** Asks the lab beside the window. */
  lab: SocketClient
  /** Commands that the window sent so far and that were answered. */
  calls: Call[]
  /** Whether the window shows the first steps, as it does to a new person. */
  firstRun: boolean
  /** The window, open on the seeded ring. */
  win: LabWindow
}

interface Workers {
  shared: SharedLab
  labOf: string
  /** Whether the lab keeps nodes and keys on disk. */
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
    // What another test typed into the settings stays there.
    await shared.client.call('settings.reset', {})
    await seedLab(shared.client, seed)
    await use(shared.client)
  },
  calls: async ({ page }, use) => {
    const calls: Call[] = []
    const asked = new Map<number, CallFrame>()
    // Listening from the start keeps file choosers intercepted; a listener that comes with the click may come too late.
    page.on('filechooser', () => undefined)
    page.on('websocket', (socket) => {
      socket.on('framesent', ({ payload }) => {
        const frame = JSON.parse(String(payload)) as CallFrame | { t: 'ack' }
        if (frame.t === 'call') asked.set(frame.id, frame)
      })
      socket.on('framereceived', ({ payload }) => {
        const frame = JSON.parse(String(payload)) as SocketToWindow
        const call = frame.t === 'reply' ? asked.get(frame.id) : undefined
        if (frame.t === 'reply' && call !== undefined)
          calls.push({ command: call.command, request: call.request, reply: frame.reply })
      })
    })
    await use(calls)
  },
  win: async ({ page, context, lab: _lab, shared, seed, firstRun, calls: _calls }, use) => {
    const errors: string[] = []
    page.on('pageerror', (error) => errors.push(error.stack ?? error.message))
    // Somebody must listen from the start: told later, the browser may answer the first chooser by itself.
    page.on('filechooser', () => {})
    await context.addCookies([shared.session.cookie])
    await page.addInitScript((secret) => localStorage.setItem('torus-lab.door', secret), shared.session.secret)
    if (!firstRun)
      await page.addInitScript(() => {
        const place = 'torus-lab.preferences'
        if (localStorage.getItem(place) === null) localStorage.setItem(place, '{"callout":7}')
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

/** Replaces the ring of a lab by the seed's, and waits until all of it is right. */
export async function seedLab(client: SocketClient, seed: RingSeed): Promise<void> {
  if (seed.ids.length === 0) {
    await client.call('lab.reset', { confirm: true, replicas: seed.copies ?? 1 })
    return
  }
  await client.call('snapshot.restore', { text: JSON.stringify(snapshotOf(seed)), confirm: true })
  await expect
    .poll(async () => (await client.call('lab.state', {})).health, {
      message: 'the seeded ring, its fingers included',
      // 256 nodes need a while where others compute too.
      timeout: 120_000,
      // Every test waits here, and most rings are right within half a second.
      intervals: [50]
    })
    .toMatchObject({ sentence: expect.stringContaining('ring ideal'), behind: [] })
}

/** What must stay as it is when something is refused. */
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
