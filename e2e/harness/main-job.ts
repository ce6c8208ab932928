/**
 * The desktop app's main workflow: a live ring, adding and crashing nodes, putting and getting keys, and exporting a
 * snapshot.
 */
import { readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from '@playwright/test'
import { type Snapshot, snapshotSchema } from '../../src/shared/formats/snapshot'
import type { LabState } from '../../src/shared/model/types'
import { LabWindow } from '../window/lab-window'
import { hashId, ownerOf } from '../window/ring'
import { expect, labState, test } from './electron'
import { processesMentioning } from './process'

/** A started lab of 16 nodes and 200 keys. */
export interface StartedLab {
  readonly page: Page
  readonly userDataDir: string
  readonly downloads: string
  readonly ended: Promise<number | null>
  closeWindow(): Promise<unknown>
}

/** Runs the whole workflow, until the last process has exited. */
export async function doMainJob(lab: StartedLab): Promise<void> {
  await useRing(new LabWindow(lab.page), () => labState(lab.page))
  await test.step('a snapshot is written to disk', () => exportsSnapshot(new LabWindow(lab.page), lab.downloads))
  await test.step('quits cleanly', async () => {
    expect(processesMentioning(lab.userDataDir)).not.toEqual([])
    // The app may exit before it replies.
    await lab.closeWindow().catch(() => {})
    expect(await lab.ended).toBe(0)
    await expect.poll(() => processesMentioning(lab.userDataDir)).toEqual([])
  })
}

type ReadState = () => Promise<LabState>

/** The part of the workflow that is the same in every window. It ends with the key `desktop` on 17 nodes. */
export async function useRing(win: LabWindow, state: ReadState): Promise<void> {
  await test.step('the window shows an ideal ring of 16 running nodes', async () => {
    await expect(win.health).toHaveText('16 nodes · ring ideal · 200 keys, 3 copies each')
    await expect(win.ring.locator('[data-node][data-state="running"]')).toHaveCount(16)
  })
  await test.step('a node joins', () => joins(win, state))
  await test.step('a node crashes, and the ring heals', () => crashes(win, state))
  await test.step('the window goes back to before the crash, and returns', () => goesBack(win, state))
  await test.step('a key is put and looked up', () => putsAndGets(win, state))
}

async function joins(win: LabWindow, readState: ReadState): Promise<void> {
  const before = new Set((await readState()).nodes.map(({ id }) => id))
  await win.button('Add node').click()
  await skipsSlowMotion(win)
  await win.expectIdeal(17)
  const added = (await readState()).nodes.find(({ id }) => !before.has(id))
  expect(added?.id).toBe(hashId(added?.address ?? ''))
  await win.expectState(added?.id ?? '', 'running')
  await expect(win.health).toContainText('200 keys')
  const label = added?.id.slice(0, 4)
  await win.replay(`${label} joined`)
  const player = win.page.getByRole('group', { name: `Walkthrough: ${label} joins` })
  await player.getByRole('button', { name: 'Pause' }).click()
  await win.page.getByRole('list', { name: 'Steps' }).getByRole('button').first().click()
  await expect(player).toContainText('looks up its own id')
  await win.button('Skip to live').click()
}

/** The action plays out live, with labelled messages in flight, until the user skips the rest. */
async function skipsSlowMotion(win: LabWindow): Promise<void> {
  await win.page.waitForFunction(() => document.querySelector('[data-labelled]') !== null)
  await win.button('Skip').click()
  await expect(win.slowMotion).toHaveCount(0)
}

async function crashes(win: LabWindow, readState: ReadState): Promise<void> {
  const { page } = win
  const victim = (await readState()).nodes[4]
  const id = victim?.id ?? ''
  await win.select(id)
  await page.keyboard.press('x')
  await skipsSlowMotion(win)
  await win.expectState(id, 'crashed')
  await expect.poll(async () => (await readState()).health.behind).toEqual([])
  expect((await readState()).nodes.filter(({ successors }) => successors.includes(id))).toEqual([])
  // Other nodes hold replicas of all its keys.
  const { keys, health } = await readState()
  expect([keys, health.lostKeys]).toEqual([200, 0])
}

async function goesBack(win: LabWindow, readState: ReadState): Promise<void> {
  const { page } = win
  const { nodes, atMs } = await readState()
  const { id = '', sinceMs = atMs } = nodes.find(({ state }) => state === 'crashed') ?? {}
  await win.escape()
  // Each press rewinds a second. The node is still down after these, so there is nothing to wait for.
  for (let backMs = 1000; backMs < atMs - sinceMs; backMs += 1000) await page.keyboard.press('Shift+ArrowLeft')
  // Rewind further, until the node is shown as running.
  await expect(async () => {
    await page.keyboard.press('Shift+ArrowLeft')
    await expect(win.row(id)).toHaveAccessibleName(/, running\b/, { timeout: 1000 })
  }).toPass()
  await expect(win.banner).toContainText('read-only')
  await expect(win.button('Add node')).toBeHidden()
  await page.keyboard.press('l')
  await win.expectState(id, 'crashed')
  await expect(win.button('Add node')).toBeEnabled()
  // Rewinding did not affect the live ring.
  expect((await readState()).nodes.map(({ id: one, state }) => [one, state])).toEqual(
    nodes.map(({ id: one, state }) => [one, state])
  )
}

async function putsAndGets(win: LabWindow, readState: ReadState): Promise<void> {
  await win.request('Put', 'desktop', { value: 'works' })
  await expect(win.outcome).toContainText('stored at')
  await win.request('Get', 'desktop')
  const live = (await readState()).nodes.filter(({ state }) => state === 'running').map(({ id }) => id)
  await expect(win.outcome).toContainText(`found at ${ownerOf(live, hashId('desktop')).slice(0, 4)}`)
  await expect(win.inspector.getByRole('region', { name: 'Value' })).toContainText('works')
}

async function exportsSnapshot(win: LabWindow, downloads: string): Promise<void> {
  await win.escape()
  await win.page.keyboard.press('ControlOrMeta+e')
  await expect(win.messages).toContainText('Exported torus-lab-')
  const files = () => readdirSync(downloads).filter((name) => name.endsWith('.torus.json'))
  await expect.poll(files).toHaveLength(1)
  const parsed = (): Snapshot | null => {
    try {
      const text = readFileSync(join(downloads, files()[0] ?? ''), 'utf8')
      return snapshotSchema.parse(JSON.parse(text)) as unknown as Snapshot
    } catch {
      return null
    }
  }
  await expect.poll(() => parsed() !== null).toBe(true)
  const snapshot = parsed()
  expect(snapshot?.nodes).toHaveLength(17)
  expect(snapshot?.keys.find(({ key }) => key === 'desktop')?.value).toBe('works')
}
