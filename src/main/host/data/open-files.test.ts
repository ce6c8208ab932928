import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { checkOpenFiles } from './open-files'

test('a large start is refused up front if the open file limit is too low', () => {
  const most = () => 1024
  expect(() => checkOpenFiles(180, true, most)).toThrow(
    /^180 nodes with folders need 1\d{3} open files, but this process is limited to 1024: raise the limit \(ulimit -n\) or start fewer/
  )
  expect(() => checkOpenFiles(400, false, most)).toThrow(/^400 nodes need 1\d{3} open files/)
  checkOpenFiles(100, true, most)
  checkOpenFiles(180, false, most)
  checkOpenFiles(48, true, () => 0)
})

test.skipIf(process.platform === 'win32')('the limit is that of this process', () => {
  expect(() => checkOpenFiles(1e12, true)).toThrow(/ is limited to \d+: /)
})

test.skipIf(process.platform === 'win32')(
  'reading the limit does not look up the names of connected addresses',
  async () => {
    const server = createServer().listen(0, '127.0.0.1')
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    const socket = connect(port, '127.0.0.1')
    const getReport = vi.spyOn(process.report, 'getReport')
    onTestFinished(() => {
      getReport.mockRestore()
      socket.destroy()
      server.close()
    })
    await once(socket, 'connect')
    checkOpenFiles(49, false)
    const { libuv } = getReport.mock.results[0]!.value as {
      libuv: { remoteEndpoint?: { host: string; port: number } }[]
    }
    // A lookup would turn the address into `localhost`.
    expect(libuv.find(({ remoteEndpoint }) => remoteEndpoint?.port === port)?.remoteEndpoint?.host).toBe('127.0.0.1')
  }
)
