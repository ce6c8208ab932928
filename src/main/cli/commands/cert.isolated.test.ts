/** A ring with certificates, started and used from the command line. */
import fs, { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test, vi } from 'vitest'
import { revokedIn } from '../../rpc/security/certificate-folder'
import { printed, ran, type Ran } from '../test/testing'

const folder = mkdtempSync(join(tmpdir(), 'cert-'))
const [ring, client, other] = ['ring', 'client', 'other'].map((name) => join(folder, name)) as [string, string, string]
const commands: Promise<Ran>[] = []

async function node(...args: string[]): Promise<string> {
  const command = ran('node', '--json', '--leave-within', '1s', '--tls', ring, ...args)
  commands.push(command)
  await vi.waitFor(() => expect(printed(command)).toContain('"running"'))
  return (JSON.parse(printed(command).split('\n')[0]!) as { address: string }).address
}

afterAll(async () => {
  process.emit('SIGTERM', 'SIGTERM')
  await Promise.all(commands)
  rmSync(folder, { recursive: true })
})

test('nodes issue their own certificates, clients are issued one, and all others are rejected', async () => {
  const first = await node()
  await node('--join', first)
  expect(statSync(join(ring, 'authority-key.pem')).mode & 0o777).toBe(0o600)
  const made = await ran('cert', '--tls', ring, '--out', client, '--json')
  expect(made).toMatchObject({ code: 0, err: '' })
  const { serial } = JSON.parse(made.out) as { serial: string }
  const at = ['--at', first, '--tls', client]
  expect(await ran('put', 'k', 'v', ...at)).toMatchObject({ code: 0, err: '' })
  expect((await ran('status', ...at)).out).toContain('2 nodes · each names the next')

  const statusError = async (...args: string[]): Promise<string> => (await ran('status', '--at', first, ...args)).err
  expect(await statusError()).toContain(`node refuses: ${first}: it uses TLS, but no certificate was presented`)
  await ran('cert', '--tls', join(folder, 'foreign'), '--out', other)
  const foreign = await ran('status', '--at', first, '--tls', other)
  const ofAnother = 'certificate is for another ring'
  expect([foreign.code, foreign.err]).toEqual([2, expect.stringContaining(`node refuses: ${first}: ${ofAnother}`)])
  const join2 = await ran('node', '--join', first, '--tls', join(folder, 'foreign'))
  expect([join2.code, join2.err]).toEqual([
    2,
    expect.stringContaining(`join address refuses this node: ${first}: ${ofAnother}`)
  ])
  const plain = await ran('node', '--join', first)
  expect(plain.err).toContain(`join address refuses this node: ${first}: it uses TLS, but no certificate was presented`)
  const short = join(folder, 'short')
  await ran('cert', '--tls', ring, '--out', short, '--expires', '1s')
  await vi.waitFor(async () => expect(await statusError('--tls', short)).toContain('certificate.pem expired: 2'))

  expect((await ran('cert', '--tls', ring, '--revoke', serial)).code).toBe(0)
  expect(readFileSync(join(ring, 'revoked.txt'), 'utf8')).toBe(`${serial}\n`)
  await vi.waitFor(async () =>
    expect(await statusError('--tls', client)).toContain(`certificate is not accepted: ${serial}`)
  )

  const later = join(folder, 'later')
  await ran('cert', '--tls', ring, '--out', later, '--role', 'peer', '--for', '127.0.0.1:1')
  expect(revokedIn(later)).toEqual(new Set([serial]))
}, 120_000)

test('bad input is named, and nothing is written', async () => {
  const cases: [string[], string][] = [
    [['--out', client], `a certificate already exists: ${join(client, 'certificate.pem')}`],
    [[], 'cert needs either --out or --revoke'],
    [['--revoke', 'xyz'], '--revoke is not a serial number: xyz'],
    [['--out', other, '--role', 'peer'], '--role peer needs the address of its node: --for'],
    [['--out', other, '--role', 'king'], '--role is not one of peer, client, observer, admin: king']
  ]
  for (const [args, expected] of cases) {
    const { code, err } = await ran('cert', '--tls', ring, ...args)
    expect([code, err]).toEqual([2, expect.stringContaining(expected)])
  }
  expect((await ran('cert', '--tls', client, '--out', other)).err).toContain(
    `folder has a certificate but no authority: ${client}`
  )
  const missing = join(folder, 'missing')
  expect((await ran('get', 'k', '--at', '127.0.0.1:1', '--tls', missing)).err).toContain(
    `certificates cannot be used: ${missing}`
  )
})

/** A folder with a new authority. */
async function newRing(name: string): Promise<string> {
  const tls = join(folder, name)
  expect((await ran('cert', '--tls', tls, '--out', `${tls}-client`)).code).toBe(0)
  return tls
}

const filesOf = (path: string): string[] =>
  readdirSync(path).map((name) => name + readFileSync(join(path, name), 'utf8'))

test('--revoke creates no authority in a mistyped folder', async () => {
  const typo = join(folder, 'rnig')
  const { code, err } = await ran('cert', '--tls', typo, '--revoke', 'AB')
  expect([code, err]).toEqual([2, expect.stringContaining(`has no certificate authority: ${typo}`)])
  expect(existsSync(typo)).toBe(false)
})

test('--revoke appends a whole line, so that a concurrent command loses none', async () => {
  const tls = await newRing('edited')
  const file = join(tls, 'revoked.txt')
  writeFileSync(file, 'AA')
  const { ino } = statSync(file)
  await ran('cert', '--tls', tls, '--revoke', 'bb')
  expect([readFileSync(file, 'utf8'), statSync(file).ino]).toEqual(['AA\nBB\n', ino])
})

test('--revoke waits for the disk', async () => {
  const tls = await newRing('flushed')
  const fsync = vi.spyOn(fs, 'fsyncSync')
  await ran('cert', '--tls', tls, '--revoke', 'bb')
  expect(fsync).toHaveBeenCalledOnce()
  fsync.mockRestore()
})

test('--out adds to the revocations of a folder whose certificate is renewed', async () => {
  const tls = await newRing('renewed')
  const out = `${tls}-client`
  for (const name of ['certificate.pem', 'key.pem']) rmSync(join(out, name))
  writeFileSync(join(out, 'revoked.txt'), 'AA\n')
  await ran('cert', '--tls', tls, '--revoke', 'BB')
  expect((await ran('cert', '--tls', tls, '--out', out)).code).toBe(0)
  expect(revokedIn(out)).toEqual(new Set(['AA', 'BB']))
})

test('no command replaces the authority of a ring', async () => {
  const [tls, foreign, fresh] = [await newRing('kept'), await newRing('unrelated'), join(folder, 'fresh')]
  const expectRefused = async (args: string[], why: string): Promise<void> => {
    const before = filesOf(tls)
    expect(await ran(...args)).toMatchObject({ code: 2, err: expect.stringContaining(why) })
    expect([filesOf(tls), existsSync(fresh)]).toEqual([before, false])
  }
  await expectRefused(['cert', '--tls', fresh, '--out', tls], `has no certificate authority: ${fresh}`)
  await expectRefused(['cert', '--tls', foreign, '--out', tls], 'is of another authority')
  rmSync(join(tls, 'authority-key.pem'))
  await expectRefused(['cert', '--tls', tls, '--out', fresh], 'its key is missing: authority-key.pem')
  await expectRefused(['node', '--tls', tls], 'its key is missing: authority-key.pem')
})
