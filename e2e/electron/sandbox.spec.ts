/** `npm start` for a user who is not root, on a system that forbids user namespaces, as Ubuntu 24.04 does. */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { WebSocket } from 'ws'
import { electronPath, expect, test } from '../harness/electron'
import { processesMentioning, type Running, startProgram, stopProgram } from '../harness/process'

/** Arguments of `unshare`. The limit holds only inside the new namespace, where the caller appears as user 1000. */
const RESTRICTED = [
  ...['--map-user=1000', '--map-group=1000', '--keep-caps', 'sh', '-c'],
  'echo 0 >/proc/sys/user/max_user_namespaces && exec setpriv --inh-caps=-all --ambient-caps=-all "$@"',
  'sh'
]

test.skip(spawnSync('unshare', [...RESTRICTED, 'true']).status !== 0, 'this user cannot create a user namespace')

let folder: string
let program: Running
test.afterEach(() => stopProgram(program))

function start(...more: string[]): void {
  folder = mkdtempSync(join(tmpdir(), 'torus-lab-sandbox-'))
  writeFileSync(join(folder, 'xdg-open'), `#!/bin/sh\necho "$1" >"$0.link"\n`, { mode: 0o755 })
  const command = [process.execPath, 'scripts/torus-lab.mjs', '--nodes=0', `--user-data-dir=${folder}`, ...more]
  program = startProgram('unshare', [...RESTRICTED, ...command], { PATH: folder + delimiter + process.env['PATH'] })
}

test(
  'if the sandbox cannot start, the launcher prints the cause and both remedies, and opens the browser',
  { tag: '@ci' },
  async () => {
    start()
    const [, link = ''] = await program.prints(/Torus Lab is at (\S+)\n/)
    expect(program.output()).toContain(
      "No window: this system forbids the user namespaces that Electron's sandbox needs"
    )
    expect(program.output()).toMatch(/^ {2}sudo .*chmod 4755 \S+\/chrome-sandbox/m)
    expect(program.output()).toContain(dirname(electronPath()))
    expect(program.output()).toContain('npm start -- --no-sandbox')
    expect(program.output()).not.toMatch(/Broken pipe|The window is open/)
    const opened = join(folder, 'xdg-open.link')
    await expect.poll(() => existsSync(opened) && readFileSync(opened, 'utf8')).toMatch(/\n$/)
    const browserLink = new URL(readFileSync(opened, 'utf8'))
    expect(browserLink.origin).toBe(new URL(link).origin)
    expect((await fetch(browserLink, { redirect: 'manual' })).status).toBe(303)
  }
)

test(
  'with --no-sandbox, the window and DevTools open, and end when the launcher is killed',
  { tag: '@ci' },
  async () => {
    start('--no-sandbox', '--inspect=0')
    const [, inspector = ''] = await program.prints(/Debugger listening on (\S+)\n/)
    await program.prints(/The window is open\./)
    const expression = `{
    const { app, BrowserWindow } = require('electron')
    const { webContents } = BrowserWindow.getAllWindows()[0]
    app.on('render-process-gone', () => process.stdout.write('DevTools crashed\\n'))
    webContents.on('devtools-opened', () => process.stdout.write('DevTools opened\\n')).openDevTools()
  }`
    const socket = new WebSocket(inspector)
    const call = { id: 1, method: 'Runtime.evaluate', params: { expression, includeCommandLineAPI: true } }
    socket.on('open', () => socket.send(JSON.stringify(call))).on('message', () => socket.close())
    expect((await program.prints(/DevTools (opened|crashed)/))[1]).toBe('opened')
    program.child.kill('SIGKILL')
    await expect.poll(() => processesMentioning(folder)).toEqual([])
  }
)
