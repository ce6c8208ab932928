/** `attach` harms neither the ring that it shows nor the user's saved ring. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { mintToken } from '../../src/main/rpc/security/ring-token'
import { startProgram } from '../harness/process'
import { CLI, type Member, ProcessRing, SECRET } from './process-ring'

const TOKEN = 'the-token-of-the-lab-of-this-test'

test('with saving turned on, an attached lab adds a node, and its resets keep the saved ring', async () => {
  const config = mkdtempSync(join(tmpdir(), 'torus-lab-attach-'))
  onTestFinished(() => rmSync(config, { recursive: true, force: true }))
  const env = { XDG_CONFIG_HOME: config, TORUS_LAB_TOKEN: TOKEN, TORUS_LAB_RING_TOKEN: mintToken(SECRET, 'admin') }

  /** Runs a lab until it has answered the commands. */
  async function run(args: string[], ...commands: [string, object][]): Promise<void> {
    const lab = startProgram(process.execPath, [CLI, ...args, '--no-open'], env)
    try {
      const [url] = await lab.prints(/http:\/\/127\.0\.0\.1:\d+/)
      await lab.prints(/nodes are running|The ring of/)
      for (const [command, request] of commands) {
        const headers = { authorization: `Bearer ${TOKEN}` }
        const reply = await fetch(`${url}/api/lab/${command}`, {
          method: 'POST',
          headers,
          body: JSON.stringify(request)
        })
        expect(reply.status, await reply.text()).toBe(200)
      }
    } finally {
      lab.child.kill()
      await lab.ended
    }
  }

  const serve = ['serve', '--nodes', '2', '--sample-keys', '5']
  await run(serve, ['settings.set', { keepData: true }])
  await run(serve)
  const folders = () => readdirSync(join(config, 'torus-lab/data/nodes'))
  const saved = folders()
  expect(saved).toHaveLength(2)

  const { first } = await ProcessRing.start(1, false)
  const reset: [string, object] = ['lab.reset', { confirm: true }]
  await run(['attach', first.address], ['node.add', {}], reset, reset)
  expect(folders()).toEqual(saved)
})

test('an attached lab starts no node until a restarting ring serves', async () => {
  const ring = await ProcessRing.start(3, true)
  const [a, b, c] = ring.members as [Member, Member, Member]
  await ring.write(a)
  const env = { TORUS_LAB_TOKEN: TOKEN, TORUS_LAB_RING_TOKEN: mintToken(SECRET, 'admin') }
  const lab = startProgram(process.execPath, [CLI, 'attach', a.address, '--no-open', '--port', '0'], env)
  onTestFinished(async () => {
    lab.child.kill('SIGKILL')
    await lab.ended
  })
  await lab.prints(/The ring of/)
  const [url] = await lab.prints(/http:\/\/127\.0\.0\.1:\d+/)
  const send = async (command: string, request: object): Promise<{ status: number; text: string }> => {
    const options = { method: 'POST', headers: { authorization: `Bearer ${TOKEN}` }, body: JSON.stringify(request) }
    const reply = await fetch(`${url}/api/lab/${command}`, options)
    return { status: reply.status, text: await reply.text() }
  }
  const node = (JSON.parse((await send('node.add', {})).text) as { node: { id: string } }).node.id
  await expect.poll(async () => (await send('node.leave', { node })).status).toBe(200)
  await ring.settled()

  await Promise.all(ring.members.map((member) => member.stop('SIGKILL')))
  for (const member of [a, b]) await member.start()
  const status = async (): Promise<string> => {
    const command = startProgram(process.execPath, [CLI, 'status', '--at', url], env)
    await command.ended
    return command.output()
  }
  await expect.poll(status).toMatch(/ring is restarting/i)
  for (const [command, request] of [
    ['node.add', {}],
    ['node.addMany', { count: 2 }],
    ['node.restart', { node }],
    ['node.bulk', { act: 'restart', nodes: [node] }]
  ] as const)
    expect((await send(command, request)).text, command).toContain('start nodes once all its data folders are back')

  await c.start()
  await ring.expectWhole()
  await expect.poll(async () => (await send('node.restart', { node })).status).toBe(200)
})

// Windows cannot suspend a process.
test.skipIf(process.platform === 'win32')(
  'a lab that attaches while a range waits for folders warns that its export may lack keys',
  async () => {
    const ring = await ProcessRing.start(4, true)
    const [survivor, ...killed] = ring.members as [Member, ...Member[]]
    await ring.write(survivor)
    // None of them may see another die.
    for (const member of killed) member.signal('SIGSTOP')
    await Promise.all(killed.map((member) => member.stop('SIGKILL')))
    await expect.poll(() => survivor.log).toContain('not served until all data folders')
    const env = { TORUS_LAB_TOKEN: TOKEN, TORUS_LAB_RING_TOKEN: mintToken(SECRET, 'admin') }
    const lab = startProgram(process.execPath, [CLI, 'attach', survivor.address, '--no-open', '--port', '0'], env)
    onTestFinished(async () => {
      lab.child.kill('SIGKILL')
      await lab.ended
    })
    await lab.prints(/The ring of/)
    const [url] = await lab.prints(/http:\/\/127\.0\.0\.1:\d+/)
    const options = { method: 'POST', headers: { authorization: `Bearer ${TOKEN}` }, body: '{}' }
    const reply = await fetch(`${url}/api/lab/snapshot.export`, options)
    expect(await reply.json()).toMatchObject({ warning: expect.stringContaining('a range waited for data folders') })
  }
)
