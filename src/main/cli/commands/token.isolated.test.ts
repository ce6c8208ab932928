/** A ring that requires tokens, started and used from the command line. */
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { printed, ran, type Ran } from '../test/testing'

const folder = mkdtempSync(join(tmpdir(), 'token-'))
const secret = join(folder, 'secret')
const commands: Promise<Ran>[] = []
let first: string

/** Starts a node, waits until it runs, and returns its address. */
async function node(...args: string[]): Promise<string> {
  const command = ran('node', '--json', '--leave-within', '1s', ...args)
  commands.push(command)
  await vi.waitFor(() => expect(printed(command)).toContain('"running"'))
  return (JSON.parse(printed(command).split('\n')[0]!) as { address: string }).address
}

beforeAll(async () => {
  first = await node('--ring-secret', secret)
  await node('--ring-secret', secret, '--join', first)
})

afterAll(async () => {
  process.emit('SIGTERM', 'SIGTERM')
  await Promise.all(commands)
  rmSync(folder, { recursive: true })
})

test('programs use it with a token, within their role', async () => {
  // Created by the first node, readable by its owner only.
  expect(statSync(secret).mode & 0o777).toBe(0o600)
  const file = async (role: string): Promise<string[]> => {
    const { out } = await ran('token', '--ring-secret', secret, '--role', role, '--expires', '1h')
    writeFileSync(join(folder, role), out)
    return ['--at', first, '--token-file', join(folder, role)]
  }
  const client = await file('client')
  expect(await ran('put', 'k', 'v', ...client)).toMatchObject({ code: 0, err: '' })
  expect(await ran('get', 'k', ...client)).toMatchObject({ code: 0, out: 'v' })
  const observer = await file('observer')
  const status = await ran('status', ...observer)
  expect(status).toMatchObject({ code: 0, out: expect.stringContaining('2 nodes') })
  const refused = {
    code: 1,
    out: '',
    err: expect.stringContaining('role may not call /toruslab.Storage/Put: observer')
  }
  expect(await ran('put', 'k', 'w', ...observer)).toMatchObject(refused)
})

test("a caller without the ring's token is rejected with a one-line error", async () => {
  const status = await ran('status', '--at', first)
  expect(status).toMatchObject({ code: 2, out: '' })
  expect(status.err).toMatch(new RegExp(`node refuses: ${first}: token is missing: ring [0-9a-f]{8}\n`))
  // The node reports the refusal to its operator.
  expect(printed(commands[0]!)).toMatch(/"event":"refused".*"reason":"(token is missing|role may not)/)
  const none = await ran('node', '--join', first)
  expect([none.code, none.err]).toEqual([
    2,
    expect.stringMatching(/join address refuses this node: .*token is missing/)
  ])
  const other = await ran('node', '--join', first, '--ring-secret', join(folder, 'other'))
  expect([other.code, other.err]).toEqual([2, expect.stringMatching(/token is for another ring: [0-9a-f]{8}, not /)])
})

test('a bad role, time or secret is named', async () => {
  const own = ['token', '--ring-secret', secret]
  expect((await ran(...own, '--role', 'king')).err).toContain(
    '--role is not one of peer, client, observer, admin: king'
  )
  expect((await ran(...own, '--expires', 'soon')).err).toContain('--expires is not a time')
  const short = join(folder, 'short')
  writeFileSync(short, 'abc')
  expect((await ran('node', '--ring-secret', short)).err).toContain(`secret too short: 3 characters in ${short}`)
})
