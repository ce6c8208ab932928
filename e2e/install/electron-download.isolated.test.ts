/** Electron's real installer, with a mirror and a proxy on loopback. The tests advance the launcher's clock. */
import { createHash, generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync
} from 'node:fs'
import { createServer, type Server, type ServerResponse } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { type AddressInfo, connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { zipSync } from 'fflate'
import forge from 'node-forge'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { devDependencies } from '../../package.json'
import { findElectron } from '../../src/main/cli/launch/electron.mjs'
import { ROOT } from '../harness/process'

const BINARIES: Record<string, string> = { darwin: 'Electron.app/Contents/MacOS/Electron', win32: 'electron.exe' }
const BINARY = BINARIES[process.platform] ?? 'electron'
const CONTENT = Buffer.alloc(2_000_000, 'electron')
const ARCHIVE = zipSync({ [BINARY]: [CONTENT, { level: 0, os: 3, attrs: 0o100755 * 2 ** 16 }] })

let project: string
let mirror: Server
let printed: string

const portOf = (server: Server) => (server.address() as AddressInfo).port

async function listen(server = createServer()): Promise<Server> {
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return server
}

beforeEach(async () => {
  project = realpathSync(mkdtempSync(join(tmpdir(), 'torus-lab-download-')))
  const folder = join(project, 'node_modules/electron')
  for (const file of ['package.json', 'install.js'])
    cpSync(join(ROOT, 'node_modules/electron', file), join(folder, file))
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'), 'junction')
  const name = `electron-v${devDependencies.electron}-${process.platform}-${process.arch}.zip`
  const checksum = createHash('sha256').update(ARCHIVE).digest('hex')
  writeFileSync(join(folder, 'checksums.json'), JSON.stringify({ [name]: checksum }))
  mkdirSync(join(project, 'tmp'))
  mirror = await listen()
  for (const variable of Object.keys(process.env))
    if (/proxy|electron|cafile|ca_certs/i.test(variable)) vi.stubEnv(variable, undefined)
  for (const variable of ['TMPDIR', 'TEMP']) vi.stubEnv(variable, join(project, 'tmp'))
  vi.stubEnv('electron_config_cache', join(project, 'cache'))
  vi.stubEnv('ELECTRON_MIRROR', `http://127.0.0.1:${portOf(mirror)}/`)
  printed = ''
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => Boolean((printed += String(text))))
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
})

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
  rmSync(project, { recursive: true, force: true })
})

/** Starts the launcher, and waits for the installer's request. */
async function start() {
  const found = findElectron(project, 'Use the browser.')
  const [, response] = (await once(mirror, 'request')) as [unknown, ServerResponse]
  return { found, response: response.setHeader('content-length', ARCHIVE.length) }
}

const temporaryFiles = () => readdirSync(tmpdir(), { recursive: true, encoding: 'utf8' })

/** Sends a part of the archive, and waits until the installer has written it. */
async function send(response: ServerResponse, from: number, to: number) {
  response.write(ARCHIVE.subarray(from, to))
  // Vitest's own polling would advance the clock.
  while (!temporaryFiles().some((file) => statSync(join(tmpdir(), file)).size === to)) await sleep(10)
}

async function expectInstalled(found: ReturnType<typeof findElectron>) {
  const path = join(project, 'node_modules/electron/dist', BINARY)
  expect(await found).toEqual({ path })
  expect(readFileSync(path).equals(CONTENT)).toBe(true)
}

const serveArchive = () => mirror.on('request', (_request, response) => response.end(ARCHIVE))

test('a download that starts late and takes 17 minutes shows its progress and completes', async () => {
  const { found, response } = await start()
  expect(printed).toContain('Use the browser.')
  for (let sent = 0; sent < CONTENT.length; sent += 100_000) {
    vi.advanceTimersByTime(50_000)
    await send(response, sent, sent + 100_000)
  }
  response.end(ARCHIVE.subarray(CONTENT.length))
  await expectInstalled(found)
  expect(printed).toContain('0.1 MB received in 55 s')
  expect(printed).toContain('1.9 MB received in 1000 s')
})

test.each([
  ['nothing arrived for 60 s', () => vi.advanceTimersByTime(61_000)],
  ['the connection was cut off', (response: ServerResponse) => response.destroy()],
  ['did not match expected checksum', (response: ServerResponse) => response.end(Buffer.alloc(ARCHIVE.length - 1000))]
])('after "%s", no partial file remains, and the next start succeeds', async (reason, interrupt) => {
  const { found, response } = await start()
  await send(response, 0, 1000)
  interrupt(response)
  expect(await found).toEqual({
    missing: expect.stringContaining(reason),
    advice: expect.stringContaining('start again, ')
  })
  expect(temporaryFiles()).toEqual([])
  serveArchive()
  await expectInstalled(findElectron(project))
})

test('without a network, the launcher gives up without waiting', async () => {
  mirror.close()
  expect(await findElectron(project)).toEqual({
    missing: expect.stringContaining('no connection to the download site'),
    advice: expect.stringMatching(/when online.*HTTPS_PROXY.*ELECTRON_MIRROR/)
  })
})

/** Starts a proxy that leads only to the mirror. Returns the addresses that it is asked for. */
async function proxyIn(variable: string): Promise<string[]> {
  const targets: string[] = []
  const proxy = (await listen()).on('connect', ({ url = '' }, client) => {
    targets.push(url)
    const server = connect(portOf(mirror), '127.0.0.1')
    for (const socket of [client, server]) socket.on('error', () => {})
    client.write('HTTP/1.1 200 OK\r\n\r\n')
    client.pipe(server).pipe(client)
  })
  vi.stubEnv(variable, `http://127.0.0.1:${portOf(proxy)}`)
  return targets
}

test('the download goes through a proxy', async () => {
  const targets = await proxyIn('HTTP_PROXY')
  serveArchive()
  await expectInstalled(findElectron(project))
  expect(targets).toEqual([`127.0.0.1:${portOf(mirror)}`])
})

test.each(['HTTPS_PROXY', 'https_proxy', 'npm_config_https_proxy'])(
  '%s alone selects the proxy of an HTTPS site',
  async (variable) => {
    const targets = await proxyIn(variable)
    // The mirror has no certificate, so the handshake in the tunnel fails.
    vi.stubEnv('ELECTRON_MIRROR', `https://127.0.0.1:${portOf(mirror)}/`)
    expect((await findElectron(project)).advice).toContain('check the proxy')
    expect(targets).toEqual([`127.0.0.1:${portOf(mirror)}`])
  }
)

test('a proxy that is down does not prevent a direct download, unless the user requires the proxy', async () => {
  const proxy = await listen()
  vi.stubEnv('HTTP_PROXY', `http://127.0.0.1:${portOf(proxy)}`)
  proxy.close()
  serveArchive()
  vi.stubEnv('ELECTRON_GET_USE_PROXY', '1')
  expect((await findElectron(project)).missing).toContain('no connection')
  vi.stubEnv('ELECTRON_GET_USE_PROXY', undefined)
  await expectInstalled(findElectron(project))
})

/** Serves the archive under a certificate that Node does not trust, as a network that inspects TLS does. Returns its file. */
async function serveWithOwnCertificate(): Promise<string> {
  const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs1', format: 'pem' })
  const signer = forge.pki.privateKeyFromPem(String(key))
  const certificate = forge.pki.createCertificate()
  certificate.publicKey = forge.pki.setRsaPublicKey(signer.n, signer.e)
  certificate.validity.notAfter = new Date(Date.now() + 3_600_000)
  certificate.setSubject([{ name: 'commonName', value: 'mirror' }])
  certificate.setIssuer(certificate.subject.attributes)
  certificate.setExtensions([{ name: 'subjectAltName', altNames: [{ type: 7, ip: '127.0.0.1' }] }])
  certificate.sign(signer, forge.md.sha256.create())
  const cert = forge.pki.certificateToPem(certificate)
  mirror = await listen(createSecureServer({ key, cert }))
  serveArchive()
  vi.stubEnv('ELECTRON_MIRROR', `https://127.0.0.1:${portOf(mirror)}/`)
  writeFileSync(join(project, 'authority.pem'), cert)
  return join(project, 'authority.pem')
}

test.each(['npm_config_cafile', 'NODE_EXTRA_CA_CERTS'])(
  'an untrusted certificate is named as a cause, and %s makes it trusted',
  async (variable) => {
    const file = await serveWithOwnCertificate()
    expect(await findElectron(project)).toEqual({
      missing: expect.stringContaining('certificate'),
      advice: expect.stringContaining('NODE_EXTRA_CA_CERTS')
    })
    vi.stubEnv(variable, file)
    await expectInstalled(findElectron(project))
  }
)

/** Makes the launcher, but not the installer, believe that it runs on Windows. */
const imitateWindows = () => vi.spyOn(process, 'platform', 'get').mockReturnValue('win32')

test('on Windows, an unpacker that cannot be loaded is explained, and no mirror is advised', async () => {
  // The real unpacker then fails as it does without its runtime library.
  vi.stubEnv('NAPI_RS_NATIVE_LIBRARY_PATH', join(project, 'missing.node'))
  serveArchive()
  imitateWindows()
  const { missing, advice } = await findElectron(project)
  expect(missing).toContain('its unpacker cannot be loaded')
  expect(advice).toMatch(/Visual C\+\+ Redistributable.*VCRUNTIME140\.dll.*Smart App Control/)
  expect(advice).not.toContain('ELECTRON_MIRROR')
})

test('a refused write advises sudo, except on Windows', async () => {
  writeFileSync(join(project, 'node_modules/electron/install.js'), 'console.error("Error: EPERM"); process.exit(1)')
  if (process.platform !== 'win32') expect((await findElectron(project)).advice).toContain('sudo node')
  imitateWindows()
  const { advice } = await findElectron(project)
  expect(advice).toContain('start again')
  expect(advice).not.toContain('sudo')
})
