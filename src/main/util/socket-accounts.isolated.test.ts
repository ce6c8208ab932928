/** The reading of tables that a test cannot make the system produce. cli/test/accounts.test.ts has real sockets. */
import { endianness } from 'node:os'
import { describe, expect, test } from 'vitest'
import { Callers } from './socket-accounts'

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

describe.skipIf(endianness() === 'BE')('the caller', () => {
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
