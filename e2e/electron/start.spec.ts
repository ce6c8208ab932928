import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '../harness/electron'
import { processesMentioning, startProgram } from '../harness/process'

for (const signal of ['SIGTERM', 'SIGINT'] as const)
  test(`npm start opens the window, and ${signal} ends all of it with exit code 0`, async () => {
    const folder = mkdtempSync(join(tmpdir(), 'torus-lab-start-'))
    const program = startProgram('npm', ['start', '--', '--nodes=2', '--sample-keys=7', `--user-data-dir=${folder}`])
    await program.prints(/Opening the window/)
    await program.prints(/2 nodes are running with 7 sample keys\./)
    await program.prints(/The window is open\./)
    program.child.kill(signal)
    expect(await program.ended, program.output()).toBe(0)
    await expect.poll(() => processesMentioning(folder)).toEqual([])
  })

test('a second start brings the first window to the front', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-start-'))
  const args = ['start', '--', '--nodes=0', `--user-data-dir=${folder}`]
  const first = startProgram('npm', args)
  await first.prints(/The window is open\./)
  const second = startProgram('npm', args)
  expect(await second.ended, second.output()).toBe(0)
  expect(second.output()).toContain('Torus Lab is already running')
  first.child.kill('SIGTERM')
  expect(await first.ended).toBe(0)
})

test('npm start opens the window when an editor has set ELECTRON_RUN_AS_NODE', { tag: '@ci' }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-start-'))
  const args = ['start', '--', '--nodes=0', `--user-data-dir=${folder}`]
  const program = startProgram('npm', args, { ELECTRON_RUN_AS_NODE: '1' })
  const [outcome] = await program.prints(/The window is open\.|No window: .*/)
  program.child.kill('SIGTERM')
  await program.ended
  expect(outcome).toBe('The window is open.')
})
