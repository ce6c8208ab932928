/** Commands say on stderr that a lesson's temporary ring has replaced the user's. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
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

const COMMANDS = [
  ['put', 'a', 'b'],
  ['get', 'a'],
  ['lookup', 'a'],
  ['delete', 'a'],
  ['get', 'a'],
  ['import', keys, '--yes'],
  ['status'],
  ['group', 'status'],
  ['order', NODE, 'kademlia', 'find', 'key=a']
]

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

test('each command names the temporary ring once, and keeps its exit code', async () => {
  await ok(lab, 'lab.start', { count: 1, ids: [NODE], sampleKeys: 20 })
  await settled(lab, 1)
  const codes: number[] = []
  for (const command of COMMANDS) {
    const { code, err } = await ran(...command)
    expect(err).not.toContain('temporary')
    codes.push(code)
  }
  expect(codes).toEqual([0, 0, 0, 0, 1, 0, 0, 1, 0])
  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  await ok(lab, 'lab.start', { count: 1, ids: [NODE], sampleKeys: 5 })
  await settled(lab, 1)
  for (const [i, command] of COMMANDS.entries()) {
    const { code, out, err } = await ran(...command)
    expect(
      [code, out.includes('temporary'), err.split('\n').filter((line) => line.includes('temporary'))],
      command[0]
    ).toEqual([
      codes[i],
      false,
      ['warning: the lab runs a temporary ring, whose changes will be discarded; yours (1 node, 21 keys) is set aside']
    ])
  }
  for (const flags of [[], ['--record']])
    expect(await ran('snapshot', 'export', join(folder, 'ring.json'), ...flags)).toMatchObject({
      code: 0,
      err: 'warning: snapshot holds a temporary ring, not the one that is set aside\n'
    })
})
