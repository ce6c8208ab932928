import { expect, onTestFinished, test, vi } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { hashId } from '../../rpc/wire/hash'
import { CustomServer } from './custom-server'
import { Partner } from './scripted-peer'

test('a partner that finds no suitable position fails with an error', async () => {
  // A machine that gives the same port each time.
  const address = '127.0.0.1:1'
  const start = vi.spyOn(CustomServer, 'start').mockResolvedValue({ address, close: () => undefined } as CustomServer)
  onTestFinished(() => start.mockRestore())
  await expect(Partner.start({ id: hashId(SPACE_160, address), address })).rejects.toThrow(
    'no port gives the partner a suitable id'
  )
})
