import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { asOtherAccount, CAN_SWITCH_ACCOUNTS } from '../../util/test/other-account'
import { accountCheck } from './account-check'

test.skipIf(!CAN_SWITCH_ACCOUNTS).each([
  ['sends and closes', "socket.write('put', () => socket.destroy())"],
  ['sends and resets', "socket.write('put', () => socket.resetAndDestroy())"],
  ['only probes', 'socket.destroy()']
])('another account that %s before the check is not taken for root', async (_, act) => {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const connection = once(server, 'connection')
  await asOtherAccount(`
    const socket = net.connect(${(server.address() as AddressInfo).port}, '127.0.0.1', () => ${act})
    socket.on('close', () => console.log('closed'))`)
  const [socket] = (await connection) as [Socket]
  const [accept, log] = [vi.fn<() => void>(), vi.fn<() => boolean>()]
  socket.on('error', () => undefined)
  accountCheck(log)(socket, accept)
  await expect.poll(() => socket.destroyed).toBe(true)
  expect(accept).not.toHaveBeenCalled()
  expect(log, "the user's own programs close early too").not.toHaveBeenCalled()
})
