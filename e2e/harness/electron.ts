/** Tests of the desktop app in a real Electron: each test gets an app of its own, with a fresh profile. */
import type { ChildProcess } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ElectronApplication, type Page, _electron, test as base, expect } from '@playwright/test'
// Declares the type of `window.torusLab`.
import type {} from '../../src/renderer/app/connection'
import type { LabState } from '../../src/shared/model/types'
import type { HarnessOptions } from './options'
import { ROOT, STRICT } from './process'

/** The Electron to test: the one of `ELECTRON_OVERRIDE_DIST_PATH`, or the installed one. */
export function electronPath(): string {
  return createRequire(import.meta.url)('electron') as string
}

export interface DesktopApp {
  readonly app: ElectronApplication
  readonly child: ChildProcess
  readonly page: Page
  /** Its profile, named on the command line of each of its processes. */
  readonly userDataDir: string
  /** The folder that receives its exports. */
  readonly downloads: string
  /** Resolves with the exit code when the app has ended. */
  readonly ended: Promise<number | null>
}

/** Starts the built app, with a fresh profile unless one is named. */
export async function launchDesktop(
  { nodes, sampleKeys }: HarnessOptions,
  more: string[] = [],
  profile?: string
): Promise<DesktopApp> {
  const userDataDir = profile ?? mkdtempSync(join(tmpdir(), 'torus-lab-profile-'))
  const downloads = mkdtempSync(join(tmpdir(), 'torus-lab-downloads-'))
  // Without an explicit path, Playwright finds the same Electron and holds the app until it has attached. A window that
  // opens during the attach may never respond, which hangs the launch.
  const app = await _electron.launch({
    cwd: ROOT,
    args: [
      '.',
      ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
      '--force-device-scale-factor=1',
      `--user-data-dir=${userDataDir}`,
      `--nodes=${nodes}`,
      `--sample-keys=${sampleKeys}`,
      ...more
    ],
    env: { ...(process.env as Record<string, string>), ...STRICT, TORUS_LAB_DOWNLOADS: downloads }
  })
  const ended = new Promise<number | null>((resolve) => app.process().once('exit', resolve))
  try {
    const page = await app.firstWindow()
    await page.waitForLoadState('domcontentloaded')
    return { app, child: app.process(), page, userDataDir, downloads, ended }
  } catch (cause) {
    // No caller has a handle on the app, so it would keep running.
    app.process().kill('SIGKILL')
    throw cause
  }
}

/** Closes the app if it still runs, and leaves nothing of it behind. */
export async function closeDesktop({ app, child, ended, userDataDir, downloads }: DesktopApp): Promise<void> {
  // On macOS the app cannot tell this request from the user's, and would ask about unsaved work.
  if (process.platform === 'darwin') child.kill('SIGTERM')
  else await app.close().catch(() => {})
  await ended
  for (const folder of [userDataDir, downloads]) rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
}

/** The lab's state, as the app's window receives it. */
export function labState(page: Page): Promise<LabState> {
  return page.evaluate(async () => {
    const reply = await window.torusLab?.call('lab.state', {})
    if (!reply?.ok) throw new Error(`no state: ${reply?.error.message ?? 'no connection'}`)
    return reply.value
  })
}

/** The number of running nodes. */
export async function runningNodes(page: Page): Promise<number> {
  return (await labState(page)).nodes.filter(({ state }) => state === 'running').length
}

/** Gives the window's content an exact size. */
export async function setContentSize({ app }: DesktopApp, width: number, height: number): Promise<void> {
  await app.evaluate(({ BrowserWindow }, size) => BrowserWindow.getAllWindows()[0]?.setContentSize(...size), [
    width,
    height
  ] as const)
}

export const test = base.extend<HarnessOptions & { desktop: DesktopApp }>({
  nodes: [8, { option: true }],
  sampleKeys: [40, { option: true }],
  desktop: async ({ nodes, sampleKeys }, use) => {
    const desktop = await launchDesktop({ nodes, sampleKeys })
    await use(desktop)
    await closeDesktop(desktop)
  },
  /** The app's window. */
  page: async ({ desktop }, use) => {
    await use(desktop.page)
  }
})

export { expect }
