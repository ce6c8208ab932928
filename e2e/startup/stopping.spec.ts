/** What `serve` does about an unsaved ring when it is told to stop. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@playwright/test'
import { serveLab } from '../harness/lab'
import { ROOT, startProgram } from '../harness/process'
import { enterLab, SocketClient } from '../window/client'

const PUT = { key: 'mine', value: { encoding: 'utf8', data: '1' } } as const
const TOKEN = 'a-token-that-nobody-guesses'
const DISCARDED = /The ring was not saved: its \d nodes and 6 keys are discarded\./
/** Runs its arguments on a pseudo-terminal, which gets this process's input. */
const ON_TERMINAL = 'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))'

test.skip(process.platform === 'win32', 'needs signals and a pseudo-terminal')

async function clientOf(link: string): Promise<SocketClient> {
  const { origin } = new URL(link)
  return SocketClient.open(origin, await enterLab(link, origin))
}

const onTerminal = test.extend<{
  terminal: {
    lab: SocketClient
    exportTo(file: string, ...flags: string[]): Promise<unknown>
    output(): string
    pressCtrlC(): void
    exitCode(): number | null
  }
}>({
  // oxlint-disable-next-line no-empty-pattern
  terminal: async ({}, use, { outputDir }) => {
    const serve = [process.execPath, 'out/main/cli.cjs', 'serve', '--no-open', '--nodes=2', '--sample-keys=5']
    const env = { ...process.env, XDG_CONFIG_HOME: outputDir, TORUS_LAB_TOKEN: TOKEN }
    const child = spawn('python3', ['-c', ON_TERMINAL, ...serve], { cwd: ROOT, env })
    const exited = once(child, 'exit')
    let output = ''
    child.stdout.on('data', (chunk) => (output += String(chunk)))
    try {
      await expect.poll(() => output).toContain('running with 5 sample keys')
      const link = /http:\S+token=\S+/.exec(output)?.[0] ?? ''
      const lab = await clientOf(link)
      const command = ['out/main/cli.cjs', 'snapshot', 'export', '--at', new URL(link).origin]
      mkdirSync(outputDir, { recursive: true })
      await use({
        lab,
        exportTo: (file, ...flags) =>
          startProgram(process.execPath, [...command, join(outputDir, file), ...flags], { TORUS_LAB_TOKEN: TOKEN })
            .ended,
        output: () => output,
        pressCtrlC: () => child.stdin.write('\x03'),
        exitCode: () => child.exitCode
      })
      lab.close()
    } finally {
      // This closes the terminal, which stops the lab.
      child.kill()
      await exited
    }
  }
})

onTerminal(
  'the first Ctrl+C leaves an unsaved ring whole, and the second stops it',
  { tag: '@ci' },
  async ({ terminal }) => {
    const { lab, output, pressCtrlC, exitCode } = terminal
    await lab.call('node.add', { process: true })
    await lab.call('key.put', PUT)
    pressCtrlC()
    await expect.poll(output).toContain('Your ring is not saved: stopping discards its 3 nodes and 6 keys.')
    expect(output()).toContain('export a snapshot')
    // Signals within a second count as one keypress. A node's process would have begun to leave by then.
    const { atMs } = await lab.call('lab.alive', {})
    await expect.poll(async () => (await lab.call('lab.alive', {})).atMs).toBeGreaterThan(atMs + 1100)
    expect((await lab.call('lab.state', {})).nodes.map(({ state }) => state)).toEqual(['running', 'running', 'running'])
    pressCtrlC()
    await expect.poll(exitCode).toBe(0)
    expect(output()).toMatch(DISCARDED)
  }
)

const SAVED: Record<string, (lab: SocketClient) => Promise<unknown>> = {
  unchanged: async () => {},
  exported: (lab) => lab.call('key.put', PUT).then(() => lab.call('snapshot.export', {})),
  'exported with its recording': (lab) =>
    lab.call('key.put', PUT).then(() => lab.call('record.export', { format: 'snapshot' }))
}
for (const [name, prepare] of Object.entries(SAVED))
  onTerminal(`one Ctrl+C stops a ring that is ${name}`, { tag: '@ci' }, async ({ terminal }) => {
    await prepare(terminal.lab)
    terminal.pressCtrlC()
    await expect.poll(terminal.exitCode).toBe(0)
    expect(terminal.output()).not.toContain('not saved')
  })

for (const flags of [[], ['--record']]) {
  const command = ['snapshot export', ...flags].join(' ')

  onTerminal(`a ring stays unsaved if ${command} cannot write its file`, { tag: '@ci' }, async ({ terminal }) => {
    await terminal.lab.call('key.put', PUT)
    expect(await terminal.exportTo('no-such-folder/ring.json', ...flags)).toBe(2)
    terminal.pressCtrlC()
    await expect.poll(terminal.output).toMatch(/Your ring is not saved|Stopping/)
    expect(terminal.output()).toContain('Your ring is not saved')
  })

  onTerminal(`one Ctrl+C stops a ring that ${command} has written`, { tag: '@ci' }, async ({ terminal }) => {
    await terminal.lab.call('key.put', PUT)
    expect(await terminal.exportTo('ring.json', ...flags)).toBe(0)
    terminal.pressCtrlC()
    await expect.poll(terminal.exitCode).toBe(0)
    expect(terminal.output()).not.toContain('not saved')
  })
}

for (const signal of ['SIGINT', 'SIGTERM'] as const)
  test(`without a terminal, ${signal} stops the lab and names what is discarded`, { tag: '@ci' }, async () => {
    const { link, program } = await serveLab({ nodes: 2, sampleKeys: 5 })
    const lab = await clientOf(link)
    await lab.call('key.put', PUT)
    program.child.kill(signal)
    expect(await program.ended).toBe(0)
    expect(program.output()).toMatch(DISCARDED)
  })
