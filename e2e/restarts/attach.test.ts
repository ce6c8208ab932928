/** `attach` harms neither the ring that it shows nor the user's saved ring. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { mintToken } from '../../src/main/rpc/security/ring-token'
import { startProgram } from '../harness/process'
import { CLI, type Member, ProcessRing, SECRET } from './process-ring'

const TOKEN = 'the-token-of-the-lab-of-this-test'
const ENV = { TORUS_LAB_TOKEN: TOKEN, TORUS_LAB_RING_TOKEN: mintToken(SECRET, 'admin') }

/** Starts a lab that is attached to a member as an admin. */
async function attachTo({ address }: Member) {
  const lab = startProgram(process.execPath, [CLI, 'attach', address, '--no-open', '--port', '0'], ENV)
  onTestFinished(async () => {
    lab.child.kill('SIGKILL')
    await lab.ended
  })
  await lab.prints(/The ring of/)
  const [url] = await lab.prints(/http:\/\/127\.0\.0\.1:\d+/)
  const send = async (command: string, request: object) => {
    const options = { method: 'POST', headers: { authorization: `Bearer ${TOKEN}` }, body: JSON.stringify(request) }
    const reply = await fetch(`${url}/api/lab/${command}`, options)
    return { status: reply.status, text: await reply.text() }
  }
  return { url, send }
}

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
  const { url, send } = await attachTo(a)
  const node = (JSON.parse((await send('node.add', {})).text) as { node: { id: string } }).node.id
  await expect.poll(async () => (await send('node.leave', { node })).status).toBe(200)
  await ring.settled()

  await Promise.all(ring.members.map((member) => member.stop('SIGKILL')))
  for (const member of [a, b]) await member.start()
  const status = async (): Promise<string> => {
    const command = startProgram(process.execPath, [CLI, 'status', '--at', url], ENV)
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
    const { send } = await attachTo(survivor)
    const { text } = await send('snapshot.export', {})
    expect(JSON.parse(text)).toMatchObject({ warning: expect.stringContaining('a range waited for data folders') })
  }
)

test.skipIf(process.platform === 'win32')(
  'an attached lab ends the wait for the folders of crashed nodes',
  async () => {
    const ring = await ProcessRing.start(4, true)
    const [a, b, c, d] = ring.members as [Member, Member, Member, Member]
    await ring.write(a)
    const { send } = await attachTo(a)
    const { nodes } = await a.status()
    const [idA, idB, idC, idD] = ring.members.map((one) => nodes.find(({ address }) => address === one.address)!.id)
    const declare = async (node: string | undefined, confirm: boolean) =>
      (await send('node.declareGone', { node, confirm })).text
    await expect.poll(async () => (await send('node.crash', { node: idD })).status).toBe(200)
    await ring.settled([a, b, c])
    // No range waits yet, and the next crash may need this folder.
    expect(await declare(idD, true)).toContain('node is crashed')

    for (const member of [b, c]) member.signal('SIGSTOP')
    await Promise.all([b, c].map((member) => member.stop('SIGKILL')))
    await expect.poll(() => declare(idB, false)).toContain('Writes that only this folder holds will be lost')
    expect(await declare(idA, true)).toContain('node is running')
    expect((await a.status()).ok).toBe(false)
    expect((await send('node.forget', { node: idD })).status).toBe(200)
    for (const node of [idB, idC, idD])
      await expect.poll(async () => (await send('node.declareGone', { node, confirm: true })).status).toBe(200)
    await ring.settled([a])
    expect(await ring.read(a)).toEqual(ring.written)
    for (const { address } of [b, c, d]) expect(a.log).toMatch(new RegExp(`${address}.* gone`))
  }
)
