/** The desktop app as a Wayland client, without an X server. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { closeDesktop, expect, launchDesktop, test } from '../harness/electron'
import { doMainJob } from '../harness/main-job'
import { startProgram, stopProgram } from '../harness/process'

const SOCKET = 'wayland-test'

test('the main job on Wayland', async () => {
  const runtime = mkdtempSync(join(tmpdir(), 'torus-lab-wayland-'))
  // Weston draws into X, because its headless backend has no input seat.
  const weston = startProgram(
    'weston',
    ['--backend=x11-backend.so', '--use-pixman', '--width=1600', '--height=1050', `--socket=${SOCKET}`, '--no-config'],
    { XDG_RUNTIME_DIR: runtime, WAYLAND_DISPLAY: undefined }
  )
  const saved = { ...process.env }
  try {
    await expect.poll(() => existsSync(join(runtime, SOCKET)) || weston.output()).toBe(true)
    delete process.env['DISPLAY']
    Object.assign(process.env, { XDG_RUNTIME_DIR: runtime, XDG_SESSION_TYPE: 'wayland', WAYLAND_DISPLAY: SOCKET })
    // Weston draws in software here, and Electron's GPU process may then never deliver a frame.
    const desktop = await launchDesktop({ nodes: 16, sampleKeys: 200 }, ['--ozone-platform=wayland', '--disable-gpu'])
    const { app } = desktop
    try {
      await expect
        .poll(() => app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.isVisible()))
        .toBe(true)
      const closeWindow = () => app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.close())
      await doMainJob({ ...desktop, closeWindow })
    } finally {
      await closeDesktop(desktop)
    }
  } finally {
    process.env = saved
    await stopProgram(weston)
    rmSync(runtime, { recursive: true, force: true })
  }
})
