/** The reading of tables that a test cannot make the system produce. cli/test/accounts.test.ts has real sockets. */
import { readFileSync } from 'node:fs'
import { endianness } from 'node:os'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { Callers } from './socket-accounts'

vi.mock('node:fs', () => ({ readFileSync: vi.fn<(path: string) => string>() }))
const log = vi.spyOn(console, 'error').mockImplementation(() => undefined)
afterEach(() => void log.mockClear())

const OWN_UID = 1000
process.geteuid = () => OWN_UID

const SOCKET = { localAddress: '127.0.0.1', localPort: 0x20f8, remoteAddress: '127.0.0.1', remotePort: 0xc350 }
const [SERVER, CLIENT] = ['0100007F:20F8', '0100007F:C350']
const mapped = (end: string) => `0000000000000000FFFF0000${end}`

const row = (local: string, remote: string, uid: number, { state = '01', inode = 777 } = {}) =>
  `   1: ${local} ${remote} ${state} 00000000:00000000 00:00000000 00000000 ${String(uid).padStart(5)}        0 ${inode} 1\n`
const HEADER = '  sl  local_address rem_address   st\n'
const LISTENER = HEADER + row(SERVER, '00000000:0000', OWN_UID, { state: '0A' })
const ACCEPTED = LISTENER + row(SERVER, CLIENT, OWN_UID)

const callerIn = (tcp: string, tcp6 = '') => new Callers((name) => (name === 'tcp' ? tcp : tcp6)).of(SOCKET)

const interfaces = (...names: string[]) => names.map((name) => `${name.padStart(6)}: 0 0 0 0\n`).join('')
const MIRRORED = interfaces('lo', 'eth0', 'loopback0')
const failure = (code: string) => Object.assign(new Error(code), { code })

/** The callers on a system that has only these files in /proc/self/net, and no /proc/net. */
function callersWith(files: Partial<Record<string, string | Error>>): Callers {
  vi.mocked(readFileSync).mockImplementation((path) => {
    const file = files[String(path).replace('/proc/self/net/', '')] ?? failure('ENOENT')
    if (file instanceof Error) throw file
    return file
  })
  return new Callers()
}

describe.skipIf(process.platform !== 'linux' || endianness() === 'BE')('the caller', () => {
  test('is found where /proc shows only processes', async () => {
    expect(await callersWith({ tcp: ACCEPTED + row(CLIENT, SERVER, 1234) }).of(SOCKET)).toBe(1234)
    expect(log).not.toHaveBeenCalled()
  })

  test.each([{}, { tcp: failure('EACCES') }, { tcp: HEADER }])('is served with one warning given %o', async (files) => {
    const callers = callersWith(files)
    expect([await callers.of(SOCKET), await callers.of(SOCKET)]).toEqual(['trusted', 'trusted'])
    expect(log.mock.calls).toEqual([[expect.stringContaining('the account check is off')]])
  })

  test.each([
    ['a Windows program', { tcp6: HEADER }, 'trusted'],
    ['a Windows program, without IPv6', {}, 'trusted'],
    ['another Linux account', { tcp: ACCEPTED + row(CLIENT, SERVER, 1234) }, 1234],
    ['a connection that was reset', { tcp: LISTENER }, 'closed'],
    ['a hidden table', { tcp6: failure('EACCES') }, 'unknown'],
    ['a table that fails', { tcp6: failure('EMFILE') }, 'unknown'],
    ['a list of interfaces that fails', { dev: failure('EMFILE') }, 'unknown'],
    ['only similar interfaces', { dev: interfaces('lo', 'loopback01', 'myloopback0') }, 'unknown']
  ])('in the mirrored mode of WSL, with %s', async (_, files, caller) => {
    expect(await callersWith({ tcp: ACCEPTED, dev: MIRRORED, ...files }).of(SOCKET)).toBe(caller)
  })

  test('on another machine is not taken for a Windows program', async () => {
    const callers = callersWith({ tcp: LISTENER + row(SERVER, '0700000A:C350', OWN_UID), dev: MIRRORED })
    expect(await callers.of({ ...SOCKET, remoteAddress: '10.0.0.7' })).toBe('unknown')
  })

  test.each([
    ['this account', ACCEPTED + row(CLIENT, SERVER, OWN_UID), 'trusted'],
    ['root', ACCEPTED + row(CLIENT, SERVER, 0), 'trusted'],
    ['another account', ACCEPTED + row(CLIENT, SERVER, 1_234_567), 1_234_567],
    ['a closed socket, whose uid reads 0', LISTENER + row(CLIENT, SERVER, 0, { state: '05', inode: 0 }), 'closed'],
    ['a connection that was reset', LISTENER, 'closed'],
    ['only our end of the connection', ACCEPTED, 'unknown'],
    ['our socket on the same port of another address', ACCEPTED + row('0200007F:C350', SERVER, OWN_UID), 'unknown'],
    ['our socket from the same port to another', ACCEPTED + row(CLIENT, '0100007F:0050', OWN_UID), 'unknown'],
    ['nothing', '', 'trusted'],
    ['connections but not our listener', HEADER + row(CLIENT, SERVER, 1_234_567), 'trusted']
  ])('in a table with %s', async (_, table, caller) => expect(await callerIn(table)).toBe(caller))

  test('is found behind an IPv4-mapped address', async () => {
    expect(await callerIn(ACCEPTED, HEADER + row(mapped(CLIENT), mapped(SERVER), OWN_UID))).toBe('trusted')
  })

  test('is found although one reading skips a row', async () => {
    const theirs = row(CLIENT, SERVER, 1_234_567)
    for (const first of [ACCEPTED, HEADER + theirs]) {
      const readings = [first, ACCEPTED + theirs]
      expect(await new Callers((name) => (name === 'tcp' ? readings.shift()! : '')).of(SOCKET)).toBe(1_234_567)
    }
  })

  test('is not trusted if the tables stop listing our listener, or cannot be read', async () => {
    let read = () => ACCEPTED + row(CLIENT, SERVER, OWN_UID)
    const callers = new Callers(() => read())
    expect(await callers.of(SOCKET)).toBe('trusted')
    read = () => ''
    expect(await callers.of(SOCKET)).toBe('closed')
    read = () => {
      throw new Error('EMFILE')
    }
    expect(await new Callers(read).of(SOCKET)).toBe('unknown')
  })

  test('of many connections is found in one reading', async () => {
    let reads = 0
    const callers = new Callers(() => (reads++, ACCEPTED + row(CLIENT, SERVER, 0)))
    await Promise.all(Array.from({ length: 100 }, () => callers.of(SOCKET)))
    expect(reads).toBe(1)
  })
})
