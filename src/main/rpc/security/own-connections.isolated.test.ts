import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { callerOf } from '../../util/socket-accounts'
import { accountCheck } from './account-check'

vi.mock('../../util/socket-accounts', () => ({ callerOf: vi.fn<() => Promise<string>>(async () => 'closed') }))

test.each([
  ['is served', false],
  ['that it has already closed is dropped', true]
])("a process's connection to itself %s without a look at the system's tables", async (_, isClosed) => {
  const check = accountCheck(() => true)
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
  onTestFinished(() => void client.destroy())
  const [socket] = (await once(server, 'connection')) as [Socket]
  onTestFinished(() => void socket.destroy())
  await new Promise((resolve) => client.write('preface', resolve))
  if (isClosed) await once(client.destroy(), 'close')
  let isAccepted = false
  check(socket, () => (isAccepted = true))
  await expect.poll(() => [isAccepted, socket.destroyed]).toEqual([!isClosed, isClosed])
  expect(callerOf).not.toHaveBeenCalled()
})
