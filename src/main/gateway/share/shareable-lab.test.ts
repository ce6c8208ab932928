import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type { ShareStatus } from '../../../shared/api/share'
import { dispatch } from '../../api/dispatch'
import { FakeLab } from '../../api/test/fake-lab'
import { ownAddresses } from './links'
import { shareableLab, type ShareOptions } from './shareable-lab'
import { TestViewer } from './test/test-viewer'
import { rendererFolder } from './test/share-testing'

function labIn(folder: string, options: Partial<ShareOptions> = {}) {
  const fake = Object.assign(new FakeLab(), { close: async () => {} })
  const lab = shareableLab(fake, { rendererDir: folder, settingsFolder: join(folder, 'settings'), ...options })
  onTestFinished(() => lab.close())
  const call = async (command: string, request = {}): Promise<ShareStatus> => {
    const reply = await dispatch(lab, command, request)
    if (!reply.ok) throw new Error(reply.error.message)
    return reply.value as ShareStatus
  }
  const start = async (request = {}) =>
    (await call('share.start', { host: '127.0.0.1', port: 0, ...request })).sharing!.links[0]!
  return { call, start, close: () => lab.close() }
}

const secretOf = (link: string) => link.split('/').at(-2)

it('is off until started, reports viewers as they come, and disconnects them when stopped', async () => {
  const { call, start } = labIn(rendererFolder())
  expect((await call('share.status')).sharing).toBeNull()
  const link = await start()
  expect(link).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/[\w-]{22}\/$/)
  await expect(start()).rejects.toThrow('ring is already shared')
  const changed = call('share.status', { seen: (await call('share.status')).revision })
  const viewer = await TestViewer.open(link)
  expect((await changed).sharing).toMatchObject({ viewers: 1, showsValues: false })
  expect((await call('share.stop')).sharing).toBeNull()
  await viewer.closed
  expect(secretOf(await start())).not.toBe(secretOf(link))
})

it('saves the secret across restarts, until the presenter declines', async () => {
  const folder = rendererFolder()
  const secrets: unknown[] = []
  for (const saveLink of [true, undefined, true, false, true]) {
    const lab = labIn(folder)
    secrets.push(secretOf(await lab.start({ saveLink })))
    await lab.close()
  }
  expect(secrets.map((secret) => secret === secrets[0])).toEqual([true, false, true, false, false])
  if (process.platform !== 'win32') expect(statSync(join(folder, 'settings', 'share-secret')).mode & 0o077).toBe(0)
})

it("takes the secret from the user's file, and the link from a proxy's address", async () => {
  const folder = rendererFolder()
  const secretFile = join(folder, 'secret')
  const link = await labIn(folder, { secretFile }).start({ url: 'https://ring.example/class/' })
  expect(link).toBe(`https://ring.example/class/${readFileSync(secretFile, 'utf8').trim()}/`)
})

it('names what is wrong with a start, and can start afterwards', async () => {
  const folder = rendererFolder()
  const { port } = new URL(await labIn(folder).start())
  const { start } = labIn(folder)
  await expect(start({ port: Number(port) })).rejects.toThrow(`port in use: ${port}`)
  for (const url of ['ring.example', 'ftp://ring.example', 'https://ring.example/?a'])
    await expect(start({ url })).rejects.toThrow(`https://ring.example.edu: ${url}`)
  await start()
  const secretFile = join(folder, 'secret')
  writeFileSync(secretFile, 'a/secret/with/slashes')
  await expect(labIn(folder, { secretFile }).start()).rejects.toThrow(secretFile)
})

it('offers the address of the wireless network first', () => {
  const of = (internal: boolean, ...all: string[]) => all.map((address) => ({ address, internal }) as never)
  const interfaces = {
    lo: of(true, '127.0.0.1', '::1'),
    docker0: of(false, '172.17.0.1'),
    wlan0: of(false, 'fe80::1', '2001:db8::7', '192.0.2.7')
  }
  const addresses = ownAddresses(interfaces).map(({ address }) => address)
  expect(addresses).toEqual(['192.0.2.7', '2001:db8::7', '172.17.0.1', '127.0.0.1'])
})
