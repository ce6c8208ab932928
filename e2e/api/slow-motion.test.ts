/** Slow motion on real sockets and two hosts, and programs that must not wait for it. */
import { expect, onTestFinished, test } from 'vitest'
import { InlineHost } from '../../src/main/host/inline-host'
import { createLab } from '../../src/main/lab/create-lab'
import { Listener, ok, PROTO_DIR, settled } from '../../src/main/lab/test/testing'
import { RingClient } from '../../src/main/rpc/client/client'
import { httpRequest, restOf } from './rest-harness'

const REAL_TIME = { rate: 1, paused: false }

async function started() {
  const lab = createLab({ connect: (options) => new InlineHost(options), protoDir: PROTO_DIR, threads: 2 })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 4, sampleKeys: 10 })
  return { lab, nodes: (await settled(lab, 4)).nodes }
}

test('the messages of both hosts fly and can be decided on, and a join settles without a suspicion', async () => {
  const { lab, nodes } = await started()
  const listener = new Listener(lab)
  await ok(lab, 'clock.slow', { paused: true, automatic: true })
  const pairs = nodes.map(({ id }, i) => ({ from: id, to: nodes.at(i - 1)!.id }))
  const pings = pairs.map((pair) => ok(lab, 'fault.ping', pair))
  const requests = () => lab.model.flights.filter(({ method, isAnswer }) => method === 'ping' && !isAnswer)
  // The pause may also hold a ping that a node has sent by itself.
  await expect.poll(() => requests().map(({ from, to }) => ({ from, to }))).toEqual(expect.arrayContaining(pairs))
  for (const { flight } of requests()) await ok(lab, 'clock.decide', { flight, decision: 'deliver' })
  await ok(lab, 'clock.slow', { paused: false, messageMs: 100 })
  expect((await Promise.all(pings)).map(({ error }) => error)).toEqual([null, null, null, null])
  await ok(lab, 'node.add', { mostKeys: true })
  await expect.poll(() => lab.model.clock).toEqual(REAL_TIME)
  expect((await settled(lab, 5)).keys).toBe(10)
  expect(listener.batches.flatMap(({ events }) => events).filter(({ type }) => type === 'peer-dead')).toEqual([])
})

test('a gRPC or REST request ends automatic slow motion while it is paused, but reading the state does not', async () => {
  const { lab, nodes } = await started()
  const client = new RingClient(nodes[0]!.address)
  const { rest, port } = await restOf(lab)
  onTestFinished(async () => {
    client.close()
    await rest.close()
  })
  const pause = () => ok(lab, 'clock.slow', { paused: true, automatic: true })
  const post = (command: string, body: object) =>
    httpRequest(port, 'POST', `/api/lab/${command}`, { body: JSON.stringify(body) })
  await pause()
  await client.neighbours()
  expect((await post('lab.state', {})).json).toMatchObject({ clock: { paused: true } })
  await client.put('a', Buffer.from('b'))
  await expect.poll(() => lab.model.clock).toEqual(REAL_TIME)
  await pause()
  expect((await post('key.get', { key: 'a' })).json).toMatchObject({ value: { data: 'b' } })
  await pause()
  expect((await httpRequest(port, 'GET', '/api/keys/a')).status).toBe(200)
  expect(lab.model.clock).toEqual(REAL_TIME)
})
