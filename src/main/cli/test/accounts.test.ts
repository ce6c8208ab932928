/** Whom a node without credentials serves: no other machine and no other account, unless `--allow-anyone` says so. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { RingClient } from '../../rpc/client/client'
import { asOtherAccount, CAN_SWITCH_ACCOUNTS, OTHER_UID, throughOtherAccount } from '../../util/test/other-account'
import { buildCli } from './built-cli'

const TOKEN = 'token-of-the-accounts-test'
const REFUSAL = `caller is another account: uid ${OTHER_UID} (--allow-anyone accepts it)`
const HAS_IPV6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1'))

let built: string
beforeAll(async () => void (built = await buildCli()))
afterAll(() => rmSync(built, { recursive: true, force: true }))

/** Starts the command line, with a folder of its own. `preload` runs first in each thread. */
function start(args: string[], preload = '') {
  const folder = mkdtempSync(join(built, 'run-'))
  writeFileSync(join(folder, 'preload.cjs'), preload)
  writeFileSync(join(folder, 'xdg-open'), '#!/bin/sh\necho "$1" >"$0.link"\n', { mode: 0o755 })
  const PATH = folder + delimiter + process.env['PATH']
  const env = { ...process.env, PATH, DISPLAY: 'none', XDG_CONFIG_HOME: folder, HOME: folder, TORUS_LAB_TOKEN: TOKEN }
  const child = spawn(process.execPath, ['-r', join(folder, 'preload.cjs'), '../cli.cjs', ...args], {
    cwd: folder,
    env
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += String(chunk)))
  const ended = once(child, 'close').then(([code]) => ({ code: code as number, output }))
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await ended
  })
  const prints = async (pattern: RegExp): Promise<string> => {
    await expect.poll(() => output).toMatch(pattern)
    return pattern.exec(output)?.[1] ?? ''
  }
  return { folder, ended, prints, output: () => output }
}

async function startNode(...args: string[]) {
  const node = start(['node', ...args])
  return { ...node, address: await node.prints(/begins a ring: (\S+)/) }
}

async function startLab(args: string[], preload = '') {
  const lab = start(['serve', '--sample-keys=0', ...args], preload)
  const link = await lab.prints(/Torus Lab is at (\S+)/)
  await lab.prints(/running/)
  const call = async (command: string, request: object) => {
    const init = { method: 'POST', headers: { 'x-auth-token': TOKEN }, body: JSON.stringify(request) }
    return (await fetch(new URL(`/api/lab/${command}`, link), init)).json() as Promise<{ node: { address: string } }>
  }
  return { ...lab, link, call }
}

/** Whether a put at this address succeeds. */
function stores(address: string): Promise<boolean> {
  const client = new RingClient(address)
  return client
    .put('k', Buffer.from('v'))
    .then(() => true)
    .catch(() => false)
    .finally(() => client.close())
}

const storesForOther = async (address: string, host?: string) => stores(await throughOtherAccount(address, host))

// These are reserved for documentation, so a broken check opens no port. The resolver reads the last as the first.
test.each(['192.0.2.1', '[2001:db8::1]', '[::ffff:192.0.2.1]', '3221225985'])(
  'a node without credentials does not listen on %s, and names the options',
  async (host) => {
    const output = expect.stringMatching(/--listen is not a loopback address: .*--ring-secret.*--tls.*--allow-anyone/)
    expect(await start(['node', '--listen', `${host}:0`]).ended).toEqual({ code: 2, output })
  }
)

test.each([['--allow-anyone'], ['--ring-secret', 'secret'], ['--tls', 'ring']])(
  'with %s, a node goes on to bind that address',
  async (...args) => {
    const { output } = await start(['node', '--listen', '192.0.2.1:0', ...args]).ended
    expect(output).toContain('address not of this machine')
  }
)

test.each([
  ['--observers', 'secret'],
  ['--torus-token', 'token']
])('%s does not protect the keys, so it is not enough', async (...args) => {
  const preload = `require('fs').writeFileSync('token', '${TOKEN}')`
  const { output } = await start(['node', '--listen', '192.0.2.1:0', ...args], preload).ended
  expect(output).toContain('--listen is not a loopback address')
})

describe.skipIf(!CAN_SWITCH_ACCOUNTS)('another account', () => {
  test.for([
    ['127.0.0.1', '127.0.0.1'],
    ['127.0.0.2', '127.0.0.2'],
    ['127.0.0.1', '::ffff:127.0.0.1'],
    ['[::ffff:127.0.0.1]', '127.0.0.1'],
    ['[::1]', '::1']
  ] as const)(
    'is refused by a node on %s when it calls %s, and the node logs that once',
    async ([listen, host], { skip }) => {
      skip(!HAS_IPV6 && `${listen}${host}`.includes(':'), 'this system has no IPv6')
      const node = await startNode('--listen', `${listen}:0`)
      expect([await storesForOther(node.address, host), await storesForOther(node.address, host)]).toEqual([
        false,
        false
      ])
      const port = node.address.split(':').at(-1)
      expect(await stores(`${host.includes(':') ? `[${host}]` : host}:${port}`), 'the owner is served').toBe(true)
      await node.prints(/refused a connection/)
      expect(node.output().match(/refused.*/g)).toEqual([expect.stringContaining(REFUSAL)])
    }
  )

  test('is refused by a node with only --observers, but served by one that takes its token', async () => {
    expect(await storesForOther((await startNode('--observers', 'secret')).address)).toBe(false)
    const node = await startNode('--ring-secret', 'secret')
    const token = (await start(['token', '--ring-secret', join(node.folder, 'secret')]).ended).output
    writeFileSync(join(node.folder, 'token'), token)
    const at = await throughOtherAccount(node.address)
    const put = start(['put', 'k', 'v', '--at', at, '--token-file', join(node.folder, 'token')])
    expect(await put.ended).toMatchObject({ code: 0 })
  })

  describe.each([
    ['is refused by default', [], false],
    ['is served with --allow-anyone', ['--allow-anyone'], true]
  ])('%s', (_, args, isServed) => {
    test('by a node', async () => {
      expect(await storesForOther((await startNode(...args)).address)).toBe(isServed)
    })

    test('by the nodes of ring', async () => {
      const ring = start(['ring', '2', ...args])
      await ring.prints(/on the ring/)
      const addresses = ring.output().match(/127\.0\.0\.1:\d+/g) ?? []
      expect(await Promise.all(addresses.map((address) => storesForOther(address)))).toEqual([isServed, isServed])
    })

    test("by a lab's nodes, in a thread and in a process", async () => {
      const lab = await startLab(['--nodes=1', '--no-open', ...args])
      for (const request of [{}, { process: true }]) {
        const { address } = (await lab.call('node.add', request)).node
        expect([await stores(address), await storesForOther(address)]).toEqual([true, isServed])
      }
    })
  })

  test.each([
    ['empty', "''"],
    ['missing', "readFileSync('no-such-table')"]
  ])('is served where the tables are %s', async (_, table) => {
    const preload = `
      const fs = require('fs'), { readFileSync } = fs
      fs.readFileSync = (path, ...rest) => String(path).startsWith('/proc/self/net/tcp') ? ${table} : readFileSync(path, ...rest)`
    expect(await storesForOther(await start(['node'], preload).prints(/begins a ring: (\S+)/))).toBe(true)
  })

  test("cannot use the link that it reads from the browser's command line", async () => {
    const lab = await startLab(['--nodes=1'])
    const file = join(lab.folder, 'xdg-open.link')
    await expect.poll(() => existsSync(file) && readFileSync(file, 'utf8')).toMatch(/\n$/)
    const opened = readFileSync(file, 'utf8').trim()
    const statusForOther = (link: string) => asOtherAccount(`http.get('${link}', (r) => console.log(r.statusMessage))`)
    expect(await statusForOther(opened)).toBe('Forbidden')
    expect((await fetch(opened, { redirect: 'manual' })).status, 'the link is not used up').toBe(303)
    expect(await statusForOther(lab.link), 'the user may pass on the printed link').toBe('See Other')
  })

  test.each([['get', 'k', '--at'], ['node', '--join'], ['check-node'], ['attach', '--no-open']])(
    'is told by %s which option it needs',
    async (...args) => {
      const { address } = await startNode()
      // The files of this test are closed to the other account, so only its sockets are its own.
      const preload = `
        const { Socket } = require('net'), { connect } = Socket.prototype
        process.geteuid = () => ${OTHER_UID}
        Socket.prototype.connect = function (...args) {
          process.nextTick(() => process.seteuid(${OTHER_UID}))
          connect.apply(this, args)
          process.nextTick(() => process.seteuid(0))
          return this
        }`
      const output = expect.stringMatching(/port belongs to another account: .*--allow-anyone/)
      expect(await start([...args, address], preload).ended).toEqual({ code: 2, output })
    }
  )
})

test.skipIf(process.platform !== 'linux')('a lab reads no table for the connections between its threads', async () => {
  const preload = `
    const fs = require('fs'), { readFileSync } = fs
    fs.readFileSync = (path, ...rest) => {
      if (String(path).startsWith('/proc/self/net/tcp')) fs.writeFileSync('read', '')
      return readFileSync(path, ...rest)
    }`
  const lab = await startLab(['--nodes=64', '--threads=2', '--no-open'], preload)
  const { address } = (await lab.call('node.add', {})).node
  expect(existsSync(join(lab.folder, 'read'))).toBe(false)
  expect(await stores(address)).toBe(true)
  expect(existsSync(join(lab.folder, 'read')), 'it does for another process').toBe(true)
})
