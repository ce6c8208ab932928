/** What a command says, and how it exits, when no reply comes from its target. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect, createServer as createTcpServer } from 'node:net'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { labRest } from '../../gateway/rest/lab-rest'
import { inlineLab, ok, settled } from '../../lab/test/testing'
import { apiSettings } from '../../startup/api-options'
import { BROKEN_REPLIES, labProxy, type Relay } from './proxies'
import { ran } from './testing'

vi.stubEnv('TORUS_LAB_TOKEN', 'the-token-of-this-test-lab')
const lab = inlineLab()
const restOf = () => labRest(lab, { ...apiSettings({}), host: '127.0.0.1', version: '0' })
const rest = restOf()
let url: string
let ids: string[]

beforeAll(async () => {
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 0 })
  await settled(lab, 3)
  ids = (await ok(lab, 'lab.state', {})).nodes.map(({ id }) => id)
  url = `http://127.0.0.1:${await rest.listen(0)}`
  await ok(lab, 'node.order', { node: ids[0]!, order: { raft: { do: 'form', nodes: ids.slice(1) } } })
})
afterAll(() => Promise.all([rest.close(), lab.close()]))

const run = (line: string, at: string) =>
  ran(...line.replace('NODES', ids.join(' ')).replace('NODE', ids[0]!).split(' '), '--at', at)

function losingReplies(relay: Relay = BROKEN_REPLIES.lost): Promise<string> {
  const commands = ['key.put', 'key.get', 'key.delete', 'key.lookup', 'node.order']
  return labProxy(url, () => null, Object.fromEntries(commands.map((command) => [command, relay])))
}

const IN_DOUBT = { code: 1, err: expect.stringMatching(/^torus-lab: request may have been applied: no reply from/) }
const NO_LAB = { code: 2, err: expect.stringMatching(/^torus-lab: no lab answers at: \S+\n$/) }

test.each(Object.entries(BROKEN_REPLIES))('a put whose reply is %s may have been applied', async (key, relay) => {
  expect(await run(`put ${key} 1`, await losingReplies(relay))).toMatchObject(IN_DOUBT)
  expect((await ok(lab, 'key.get', { key })).value?.data).toBe('1')
})

test.each([
  'delete a',
  'group form NODES',
  'group set config/a 1',
  'order NODE raft delete name=config/a',
  'order NODE time stop'
])('%s may have been applied if its reply is lost', async (line) => {
  expect(await run(line, await losingReplies())).toMatchObject(IN_DOUBT)
})

test.each([
  'get a',
  'lookup a',
  'group get config/a',
  'order NODE raft get name=config/a',
  'order NODE kademlia find key=a'
])('%s only reads, so it exits with 2 if its reply is lost', async (line) => {
  expect(await run(line, await losingReplies())).toMatchObject(NO_LAB)
})

test.each(['put cut-off 1', 'delete cut-off'])(
  '%s may have been applied if a node drops the connection',
  async (line) => {
    const { nodes } = await ok(lab, 'lab.state', {})
    const proxy = createTcpServer((client) => {
      const node = connect(Number(nodes[0]!.address.split(':')[1]), '127.0.0.1').on('error', () => undefined)
      client.on('error', () => undefined).on('close', () => node.destroy())
      client.pipe(node).pipe(client)
      client.on('data', (bytes) => bytes.includes('cut-off') && client.destroy())
    })
    onTestFinished(() => void proxy.close())
    await once(proxy.listen(0, '127.0.0.1'), 'listening')
    expect(await run(line, `127.0.0.1:${(proxy.address() as AddressInfo).port}`)).toMatchObject({
      code: 1,
      err: expect.stringContaining('request may have been applied')
    })
  }
)

test('a write is not in doubt if the lab stopped before it was sent', async () => {
  // Answers the command's first request, which only checks the token.
  const server = createServer((_, response) => {
    server.close()
    response.writeHead(200, { connection: 'close' }).end('{}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const at = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  expect(await run('put a 1', at)).toMatchObject(NO_LAB)
  for (const line of ['put a 1', 'delete a', 'order NODE time stop', 'group set config/a 1'])
    expect(await run(line, at), line).toMatchObject(NO_LAB)
})

test('a port that fetch blocks is named as the cause', async () => {
  const blocked = restOf()
  onTestFinished(() => blocked.close())
  // Port 0 cannot select a blocked port, so the test takes the first free one.
  let port: number | null = null
  for (const one of [6665, 6666, 6667, 6668, 6669, 10_080]) port ??= await blocked.listen(one).catch(() => null)
  for (const line of ['status', 'put a 1'])
    expect(await run(line, `http://127.0.0.1:${port}`)).toMatchObject({
      code: 2,
      err: expect.stringMatching(`block this port.*:${port}\n`)
    })
})
