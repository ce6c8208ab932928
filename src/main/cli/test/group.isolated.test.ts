/** `group` and `order` against a lab with several Raft groups, and groups without a majority. */
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { labRest } from '../../gateway/rest/lab-rest'
import { type Gateway, openGateway } from '../../gateway/server'
import { inlineLab, ok, refusal, settled } from '../../lab/test/testing'
import { apiSettings } from '../../startup/api-options'
import { ran } from './testing'

const lab = inlineLab()
let gateway: Gateway
let ids: string[]

beforeAll(async () => {
  vi.stubEnv('TORUS_LAB_TOKEN', 'a-token-that-nobody-guesses')
  const rest = labRest(lab, { ...apiSettings({}), host: '127.0.0.1', version: '0' })
  gateway = await openGateway({ lab, rendererDir: '/none', port: 0, rest })
  await ok(lab, 'lab.start', { count: 6 })
  ids = (await settled(lab, 6)).nodes.map(({ id }) => id)
})

afterAll(async () => {
  await gateway.close()
  await lab.close()
  vi.unstubAllEnvs()
})

const run = (...args: string[]) => ran(...args, '--at', `http://127.0.0.1:${gateway.port}`)
const at = (index: number): string => ids[index] as string
const raftOf = async (index: number) =>
  (await ok(lab, 'lab.state', {})).nodes.find(({ id }) => id === at(index))?.services?.raft

test('with two groups a command names one; without a majority it warns, and the status fails', async () => {
  await run('group', 'form', ...ids.slice(0, 3))
  expect((await run('order', at(0), 'raft', 'set', 'name=config/x', 'value=1', 'ttlMs=600000')).code).toBe(0)
  await run('group', 'form', ...ids.slice(3))
  for (const index of [1, 2, 4, 5]) await expect.poll(async () => (await raftOf(index))?.role).toBe('follower')
  const [first = '', second = ''] = [(await raftOf(0))?.group, (await raftOf(3))?.group]

  expect(await run('group', 'get', 'config/x')).toMatchObject({ code: 2, err: expect.stringContaining(second) })
  expect(await run('group', 'get', 'config/x', '--group', first)).toMatchObject({ code: 0, out: '1\n' })
  expect((await run('group', 'get', 'config/x', '--group', second.slice(0, 8))).code).toBe(1)
  expect((await run('group', 'status', '--group', 'none')).err).toContain('unknown Raft group: none')
  expect((await refusal(lab, 'load.start', { asks: 'group' })).message).toContain('there are 2 Raft groups')

  await ok(lab, 'node.crash', { node: at(5) })
  const left = await ok(lab, 'node.leave', { node: at(4) })
  expect(left).toMatchObject({ node: { state: 'left' }, warning: expect.stringContaining('1 of 3 voters up') })
  expect(await run('group', 'status')).toMatchObject({
    code: 1,
    err: expect.stringContaining(`${second} has no leader`)
  })
  await expect.poll(async () => (await run('group', 'status', '--group', first)).code).toBe(0)

  await ok(lab, 'node.crash', { node: at(2) })
  const removed = await run('order', at(0), 'raft', 'remove', at(1))
  expect(removed.err).toContain('1 of 2 voters up, but a majority is 2')
})
