/** Tokens are trimmed wherever they enter, and no error quotes one. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { labRest } from '../../gateway/rest/lab-rest'
import { InlineHost } from '../../host/inline-host'
import { createLab } from '../../lab/create-lab'
import { inlineLab, ok, PROTO_DIR, refusal } from '../../lab/test/testing'
import { Credentials } from '../../rpc/security/credentials'
import { mintToken } from '../../rpc/security/ring-token'
import { apiSettings } from '../../startup/api-options'
import { standardInput } from '../input'
import { readObservers } from '../node/observers'
import { type CliRing, cliRing } from './test-ring'
import { ran } from './testing'

vi.mock('../input', { spy: true })

const SECRET = 'the-secret-of-this-ring'
const TOKEN = mintToken(SECRET, 'admin')
const folder = mkdtempSync(join(tmpdir(), 'torus-lab-tokens-'))
let ring: CliRing
let address = ''

beforeAll(async () => {
  const ringSecret = join(folder, 'secret')
  writeFileSync(ringSecret, SECRET, { mode: 0o600 })
  ring = await cliRing(1, SPACE_160, [], { ringSecret })
  address = ring.addresses[0]!
})
afterEach(() => void vi.unstubAllEnvs())
afterAll(async () => {
  await ring.close()
  rmSync(folder, { recursive: true })
})

test('a client accepts a ring token that ends with a line break', async () => {
  vi.stubEnv('TORUS_LAB_RING_TOKEN', `${TOKEN}\r`)
  expect(await ran('status', '--at', address)).toMatchObject({ code: 0, err: '' })
})

test('a lab and its client accept a token between spaces and line breaks', async () => {
  vi.stubEnv('TORUS_LAB_TOKEN', '\n the-token-of-this-lab\r\n')
  const lab = inlineLab()
  onTestFinished(() => lab.close())
  const rest = labRest(lab, { ...apiSettings({}), host: '127.0.0.1', version: '0' })
  onTestFinished(() => rest.close())
  expect(await ran('status', '--at', `http://127.0.0.1:${await rest.listen(0)}`)).toMatchObject({ code: 0, err: '' })
})

test.each([
  ['attach NODE --no-open', 'TORUS_LAB_RING_TOKEN'],
  ['status --at NODE', 'TORUS_LAB_RING_TOKEN'],
  ['status --at http://NODE', 'TORUS_LAB_TOKEN'],
  ['status --at NODE --token-file FILE', 'FILE'],
  ['status --at http://NODE --token-file FILE', 'FILE']
])('%s refuses a token of two lines, and names only %s', async (line, source) => {
  const [file, twoLines] = [join(folder, 'token'), `${TOKEN}\r\n${TOKEN}`]
  if (source === 'FILE') writeFileSync(file, twoLines)
  else vi.stubEnv(source, twoLines)
  vi.stubEnv('XDG_CONFIG_HOME', folder)
  const fill = (word: string): string => (word === 'FILE' ? file : word.replace('NODE', address))
  const { code, out, err } = await ran(...line.split(' ').map(fill))
  expect(out + err).not.toContain(TOKEN)
  expect(err).toContain(`token has a line break or another character that is not printable ASCII: ${fill(source)}`)
  expect(code).toBe(2)
})

test('ring.attach trims its token, and does not quote an invalid one', async () => {
  const program = { command: process.execPath, args: [] }
  const lab = createLab({ connect: (options) => new InlineHost(options), program, protoDir: PROTO_DIR })
  onTestFinished(() => lab.close())
  for (const token of [`${TOKEN}\n${TOKEN}`, `${TOKEN}é`, TOKEN.repeat(100)]) {
    const { code, message } = await refusal(lab, 'ring.attach', { address, token })
    expect(message).not.toContain(TOKEN.slice(0, 12))
    expect(code).toBe('invalid')
  }
  expect(await ok(lab, 'ring.attach', { address, token: `${TOKEN}\r\n` })).toEqual({ nodes: ring.ids, outside: [] })
})

test('--observers - trims the secret, as --observers FILE does', async () => {
  const input = new Readable({ read: () => undefined })
  input.push(`${SECRET}\r\n`)
  vi.mocked(standardInput).mockReturnValueOnce(input)
  expect((await readObservers('-')).observers.token).toBe(Credentials.ofRing(SECRET).token)
})
