/** While a lesson's temporary ring has replaced the user's, commands refuse keys, warn, and destroy no backup. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { labRest } from '../../gateway/rest/lab-rest'
import { inlineLab, ok, settled } from '../../lab/test/testing'
import { apiSettings } from '../../startup/api-options'
import { ran } from './testing'

vi.stubEnv('TORUS_LAB_TOKEN', 'a-token-that-nobody-guesses')

const NODE = '1'.repeat(40)
const lab = inlineLab()
const rest = labRest(lab, { ...apiSettings({}), host: '127.0.0.1', version: '0' })
const folder = mkdtempSync(join(tmpdir(), 'torus-lab-temporary-'))
const keys = join(folder, 'keys.csv')

const ON_KEYS = [
  ['put', 'a', 'b'],
  ['get', 'a'],
  ['lookup', 'a'],
  ['delete', 'a'],
  ['import', keys, '--yes']
]
const OTHERS = [['status'], ['group', 'status'], ['order', NODE, 'kademlia', 'find', 'key=a']]
const backup = join(folder, 'backup.json')

beforeAll(async () => {
  writeFileSync(keys, 'key,value\nimported,1\n')
  vi.stubEnv('TORUS_LAB_AT', `http://127.0.0.1:${await rest.listen(0)}`)
})

afterAll(async () => {
  await rest.close()
  await lab.close()
  vi.unstubAllEnvs()
  rmSync(folder, { recursive: true, force: true })
})

test('on the user’s ring, no command warns, and an export replaces its file', async () => {
  await ok(lab, 'lab.start', { count: 1, ids: [NODE], sampleKeys: 20 })
  await settled(lab, 1)
  writeFileSync(backup, 'earlier')
  const codes: number[] = []
  for (const command of [...ON_KEYS, ...OTHERS, ['snapshot', 'export', backup]]) {
    const { code, err } = await ran(...command)
    expect(err).not.toMatch(/temporary|Kept/)
    codes.push(code)
  }
  expect(codes).toEqual([0, 0, 0, 0, 0, 0, 1, 0, 0])
})

describe('during a lesson', () => {
  beforeAll(async () => {
    await ok(lab, 'lab.reset', { confirm: true, aside: true })
    await ok(lab, 'lab.start', { count: 1, ids: [NODE], sampleKeys: 5 })
    await settled(lab, 1)
  })

  test.each(ON_KEYS)('%s fails, and says why', async (...command) => {
    const { code, out, err } = await ran(...command)
    expect([code, out, lab.model.keys]).toEqual([1, '', 5])
    expect(err).toContain('a lesson or scenario has set the ring aside')
  })

  test.each(OTHERS)('%s names the temporary ring once', async (...command) => {
    const { code, out, err } = await ran(...command)
    expect([code, out.includes('temporary')]).toEqual([command[0] === 'group' ? 1 : 0, false])
    expect(err.split('\n').filter((line) => line.includes('temporary'))).toEqual([
      'warning: the lab runs a temporary ring, whose changes will be discarded; yours (1 node, 21 keys) is set aside'
    ])
  })

  test.each([
    [[], 'backup.json.old'],
    [['--record'], 'backup.json.2.old']
  ])('an export with %j keeps the earlier file as %s, and exits with 1', async (flags, old) => {
    const warning = 'warning: snapshot holds a temporary ring, not the one that is set aside\n'
    const earlier = readFileSync(backup, 'utf8')
    expect(await ran('snapshot', 'export', backup, ...flags)).toMatchObject({
      code: 1,
      err: `Kept the existing ${backup} as ${old}.\n${warning}`
    })
    expect(readFileSync(join(folder, old), 'utf8')).toBe(earlier)
    expect(await ran('snapshot', 'check', backup)).toMatchObject({ code: 0, err: warning })
  })
})
