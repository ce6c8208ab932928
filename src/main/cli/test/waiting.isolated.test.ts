/** What the command line says and does while it waits for another node. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { nodeLabel, SPACE_160 } from '../../../shared/ring/ids'
import { inlineLab, nodeOf, ok, settled } from '../../lab/test/testing'
import { RingServer } from '../../rpc/server/server'
import { hashId } from '../../rpc/wire/hash'
import { findContacts } from '../node/contacts'
import { NodeProcess } from '../node/process'
import { ran } from './testing'

const OPTIONS = { space: SPACE_160, successors: 8, stabilizeMs: 200, replicas: 3 }
const JOINER = { id: '1'.repeat(40), address: '127.0.0.1:1' }

/** A node that listens, but does not serve until `start` is called. */
async function startingNode() {
  const server = await RingServer.bind({ space: SPACE_160, port: 0 })
  const self = { id: hashId(SPACE_160, server.address), address: server.address }
  let node: NodeProcess | undefined
  onTestFinished(() => node?.abandon() ?? server.crash())
  const start = (contacts: (typeof self)[] = []) => {
    node = new NodeProcess(server, self, OPTIONS, () => undefined)
    return node.start(contacts)
  }
  return { self, start }
}

function captureLog(): () => string {
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => stderr.mockRestore())
  return () => stderr.mock.calls.join('')
}

test('status and the log name the hung node that the ranges wait for', async () => {
  const lab = inlineLab({ replicas: 3, stabilizeIntervalMs: 200 })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 2 })
  const [hung, crashed] = (await settled(lab, 2)).nodes
  const survivor = await startingNode()
  await survivor.start([{ id: hung!.id, address: hung!.address }])
  await vi.waitFor(() => {
    const views = [hung, crashed].flatMap((one) => nodeOf(lab, one!.id).views ?? [])
    expect(views.map(({ members }) => members.length)).toEqual([3, 3])
  })
  const status = () => ran('status', '--at', survivor.self.address)
  await vi.waitFor(async () => expect((await status()).code).toBe(0))

  const log = captureLog()
  await ok(lab, 'node.hang', { node: hung!.id })
  await ok(lab, 'node.crash', { node: crashed!.id, confirm: true })
  const text = `not served until ${nodeLabel(hung!.id)} at ${hung!.address} answers: too few copies can be reached`
  await vi.waitFor(async () => expect(await status()).toMatchObject({ code: 1, out: expect.stringContaining(text) }))
  expect((await status()).out).toContain(`run "torus-lab gone ${hung!.address} --at `)

  expect(log()).toContain(text)
  await ok(lab, 'node.resume', { node: hung!.id })
  await vi.waitFor(() => expect(log()).toContain('No range waits for another node any more.'))
})

test('status mentions a node that is still silent, exits with 0, and says how to declare it gone', async () => {
  const lab = inlineLab({ replicas: 3, stabilizeIntervalMs: 200 })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 4 })
  const [hung, other] = (await settled(lab, 4)).nodes
  await ok(lab, 'node.hang', { node: hung!.id })
  const status = async () => {
    const { code, out } = await ran('status', '--json', '--at', other!.address)
    return { code, silent: JSON.parse(out).silent }
  }
  const notice = expect.stringMatching(
    `is still silent.*may have to wait for it.*torus-lab gone ${hung!.address} --at `
  )
  await expect.poll(status).toEqual({ code: 0, silent: [{ id: hung!.id, address: hung!.address, notice }] })
  await ok(lab, 'node.declareGone', { node: hung!.id, confirm: true })
  await expect.poll(status).toEqual({ code: 0, silent: [] })
})

test("`gone` also reaches a lab's nodes", async () => {
  const lab = inlineLab({ replicas: 3, stabilizeIntervalMs: 200 })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 4 })
  const [hung, other] = (await settled(lab, 4)).nodes
  await ok(lab, 'node.hang', { node: hung!.id })
  const at = ['--at', other!.address]
  const silent = async () => JSON.parse((await ran('status', '--json', ...at)).out).silent
  await expect.poll(silent).toHaveLength(1)
  expect(await ran('gone', hung!.address, '--confirm', ...at)).toMatchObject({
    code: 0,
    out: `The ring no longer waits for the node at ${hung!.address}.\n`
  })
  await expect.poll(silent).toEqual([])
})

test('--join waits for a contact that is still starting', async () => {
  const contact = await startingNode()
  const finding = findContacts([contact.self.address], JOINER, SPACE_160)
  // This call takes as long as the first attempt of the join.
  expect((await ran('status', '--at', contact.self.address)).err).toContain('node is still starting: ')
  await contact.start()
  expect((await finding).refs).toEqual([contact.self])
})

test('--join uses a running contact while another is still starting', async () => {
  const [starting, running] = [await startingNode(), await startingNode()]
  await running.start()
  const log = captureLog()
  const { refs } = await findContacts([starting.self.address, running.self.address], JOINER, SPACE_160)
  expect(refs).toEqual([running.self])
  expect(log()).toContain(`node is still starting at join address: ${starting.self.address}`)
})
