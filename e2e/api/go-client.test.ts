/** gRPC's Go client, the strictest there is, against a ring: it must understand every service and call every method. */
import { execFile, spawn } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { messageOf } from '../../src/shared/util/errors'
import type { Lab } from '../../src/main/lab/lab'
import { inlineLab, ok, settled } from '../../src/main/lab/test/testing'

const VERSION = 'v1.9.3'
const MODULE = `github.com/fullstorydev/grpcurl/cmd/grpcurl@${VERSION}`
const FOLDER = resolve(import.meta.dirname, '../../node_modules/.cache/torus-lab/bin')
const CLI = resolve(import.meta.dirname, '../../out/main/cli.cjs')
const BUILD_MS = 600_000
const exec = promisify(execFile)

/** Finds grpcurl through `GRPCURL` or an earlier build, or builds it in CI. Otherwise says why it is missing. */
async function findClient(): Promise<{ path: string } | { missing: string }> {
  const given = process.env['GRPCURL']
  if (given !== undefined && given !== '')
    return existsSync(given) ? { path: given } : { missing: `GRPCURL does not exist: ${given}` }
  const built = join(FOLDER, process.platform === 'win32' ? 'grpcurl.exe' : 'grpcurl')
  if (existsSync(built)) return { path: built }
  const how = `GOBIN=${FOLDER} go install ${MODULE}`
  if (!process.env['CI']) return { missing: `grpcurl is not built here: ${how}` }
  mkdirSync(FOLDER, { recursive: true })
  try {
    await exec('go', ['install', MODULE], { env: { ...process.env, GOBIN: FOLDER }, timeout: BUILD_MS })
  } catch (cause) {
    return { missing: `grpcurl cannot be built (${how}): ${messageOf(cause)}` }
  }
  return { path: built }
}

const client = await findClient()
if ('missing' in client)
  process.stderr.write(`The Go client is ${process.env['CI'] ? 'missing' : 'left out'}: ${client.missing}\n`)

/** Status codes that show the request was understood, and refused by the node itself. */
const UNDERSTOOD = /Code: (InvalidArgument|FailedPrecondition|PermissionDenied|Aborted|Unavailable|NotFound|Canceled)\b/
/** In Torus's service, lab nodes refuse with UNKNOWN, as Torus nodes do. */
const REFUSED_BY_TORUS = /Code: Unknown\b/

describe.skipIf('missing' in client && !process.env['CI'])('gRPC’s Go client', () => {
  let lab: Lab
  let address = ''
  let self = ''

  beforeAll(async () => {
    if ('missing' in client) throw new Error(client.missing)
    lab = inlineLab()
    await ok(lab, 'lab.start', { count: 2, sampleKeys: 0 })
    const { nodes } = await settled(lab, 2)
    address = nodes[0]?.address ?? ''
    self = Buffer.from(nodes[0]?.id ?? '', 'hex').toString('base64')
  })
  afterAll(() => lab?.close())

  async function run(...args: string[]): Promise<{ out: string; failed: string }> {
    const path = 'path' in client ? client.path : ''
    try {
      const { stdout } = await exec(path, ['-plaintext', '-max-time', '10', ...args])
      return { out: stdout, failed: '' }
    } catch (cause) {
      const { stdout = '', stderr = '' } = cause as { stdout?: string; stderr?: string }
      return { out: stdout, failed: stderr }
    }
  }

  it('verifies the certificate of a node that uses TLS', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'torus-lab-grpcurl-'))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    await exec(process.execPath, [CLI, 'cert', '--tls', 'ring', '--out', 'ada'], { cwd: folder })
    const node = spawn(process.execPath, [CLI, 'node', '--listen', '0', '--tls', 'ring'], { cwd: folder })
    onTestFinished(() => void node.kill('SIGKILL'))
    let output = ''
    node.stdout.on('data', (chunk) => (output += String(chunk)))
    const bound = () => /begins a ring: (\S+)\s/.exec(output)?.[1] ?? ''
    await expect.poll(bound).not.toBe('')
    const tls = ['-cacert', 'ada/authority.pem', '-cert', 'ada/certificate.pem', '-key', 'ada/key.pem']
    const path = 'path' in client ? client.path : ''
    const { stdout } = await exec(path, [...tls, '-connect-timeout', '60', bound(), 'toruslab.Ring/Ping'], {
      cwd: folder
    })
    expect(stdout).toContain(bound())
  })

  const lines = ({ out, failed }: { out: string; failed: string }): string[] => {
    expect(failed).toBe('')
    return out.split('\n').filter((line) => line !== '')
  }

  it('lists the services, describes each, and each of their messages', async () => {
    const services = lines(await run(address, 'list'))
    expect(services).toEqual(
      expect.arrayContaining(['grpc.health.v1.Health', 'protogen.ChordService', 'toruslab.Ring', 'toruslab.Storage'])
    )
    for (const service of services) {
      expect(lines(await run(address, 'describe', service)).join('\n'), service).toContain('service')
      for (const method of lines(await run(address, 'list', service))) {
        const described = lines(await run(address, 'describe', method)).join('\n')
        const types = [...described.matchAll(/\( (?:stream )?\.([\w.]+) \)/g)].map(([, type]) => type ?? '')
        expect(types, method).toHaveLength(2)
        for (const type of types)
          expect(lines(await run(address, 'describe', type)).join('\n'), type).toContain('message')
      }
    }
    expect(lines(await run(address, 'describe', 'grpc.health.v1.HealthListResponse')).join('\n')).toContain(
      'map<string, .grpc.health.v1.HealthCheckResponse> statuses = 1;'
    )
  })

  it('calls every method of every service', async () => {
    const node = { id: self, address }
    const requests: Record<string, object> = {
      Route: { id: self },
      Resolve: { id: self, hopsLeft: 4 },
      Lookup: { id: self },
      Notify: { node },
      Changed: { node, predecessor: node, successors: [node], serial: 1 },
      Leaving: { node, predecessor: node, successors: [node] },
      Put: { key: 'k', value: 'dg==' },
      Get: { key: 'k' },
      Delete: { key: 'k' },
      Read: { keyId: self },
      Write: { keyId: self, key: 'k', value: 'dg==', operation: 'o' },
      Link: { frames: [{ kind: 'HELLO', hello: { node, to: self } }] }
    }
    const results: Record<string, string> = {}
    for (const service of lines(await run(address, 'list')))
      for (const method of lines(await run(address, 'list', service))) {
        const name = method.slice(method.lastIndexOf('.') + 1)
        const isTorus = service.startsWith('protogen.')
        // Watching never ends by itself.
        const more = name === 'Watch' ? ['-max-time', '1'] : []
        const { out, failed } = await run(
          ...more,
          '-d',
          JSON.stringify(isTorus ? {} : (requests[name] ?? {})),
          address,
          `${service}/${name}`
        )
        const watched = name === 'Watch' && out.includes('SERVING') && failed.includes('DeadlineExceeded')
        const refused = UNDERSTOOD.test(failed) || (isTorus && REFUSED_BY_TORUS.test(failed))
        results[method] = failed === '' || watched || refused ? 'understood' : failed
      }
    expect(Object.keys(results).length).toBeGreaterThanOrEqual(25)
    for (const [method, result] of Object.entries(results)) expect(result, method).toBe('understood')
    expect(lines(await run('-d', '{}', address, 'grpc.health.v1.Health/Check')).join('')).toContain('"SERVING"')
    expect(lines(await run('-d', '{}', address, 'grpc.health.v1.Health/List')).join('')).toContain('toruslab.Ring')
  })
})
