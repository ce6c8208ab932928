import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type { ShareStatus } from '../../../shared/api/share'
import { dispatch } from '../../api/dispatch'
import { FakeLab } from '../../api/test/fake-lab'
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

it('reuses the saved secret across restarts, until the presenter turns saving off', async () => {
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

it('saves the port and the public address too', async () => {
  const folder = rendererFolder()
  const first = labIn(folder)
  const link = await first.start({ saveLink: true })
  await first.close()
  const second = labIn(folder)
  expect(await second.start({ saveLink: true })).toBe(link)
  await second.call('share.stop')
  const address = { host: '127.0.0.1', port: Number(new URL(link).port), url: 'https://ring.example/class' }
  await second.start({ ...address, saveLink: true })
  const third = labIn(folder)
  expect((await third.call('share.status')).savedAddress).toEqual(address)
  // The saved port is in use now.
  expect(secretOf(await third.start({ saveLink: true }))).toBe(secretOf(link))
  await third.call('share.stop')
  await third.start({ saveLink: false })
  expect(await third.call('share.status')).not.toHaveProperty('savedAddress')
})

it('uses a secret that version 0.4.0 saved, even beside a damaged address', async () => {
  const folder = rendererFolder()
  const file = (name: string) => join(folder, 'settings', name)
  mkdirSync(file(''))
  writeFileSync(file('share-secret'), 'q3Zr-8mK_0aXw1TnB5cY7g\n')
  for (const damage of [() => {}, () => writeFileSync(file('share-link.json'), '{"port":')]) {
    damage()
    const lab = labIn(folder)
    expect((await lab.call('share.status')).isLinkSaved).toBe(true)
    expect(secretOf(await lab.start({ saveLink: true }))).toBe('q3Zr-8mK_0aXw1TnB5cY7g')
  }
  expect(readFileSync(file('share-secret'), 'utf8')).toBe('q3Zr-8mK_0aXw1TnB5cY7g\n')
})

it("takes the secret from the user's file, and the link from a proxy's address", async () => {
  const folder = rendererFolder()
  const secretFile = join(folder, 'secret')
  const link = await labIn(folder, { secretFile }).start({ url: 'https://ring.example/class/' })
  expect(link).toBe(`https://ring.example/class/${readFileSync(secretFile, 'utf8').trim()}/`)
})

it("says whether the user's file fixes the secret, and makes a new link once that file is deleted", async () => {
  const folder = rendererFolder()
  expect(await labIn(folder).call('share.status')).not.toHaveProperty('isSecretFixed')
  const secretFile = join(folder, 'secret')
  const { call, start } = labIn(folder, { secretFile })
  const secret = secretOf(await start())
  expect((await call('share.stop')).isSecretFixed).toBe(true)
  rmSync(secretFile)
  expect(secretOf(await start())).not.toBe(secret)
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
