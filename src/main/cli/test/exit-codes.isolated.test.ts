/** Each situation ends with the code under which the manual's table names it. */
import { readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { labRest } from '../../gateway/rest/lab-rest'
import { inlineLab } from '../../lab/test/testing'
import { apiSettings } from '../../startup/api-options'
import { EXIT, EXIT_OF } from '../../startup/exit-codes'
import { type CliRing, cliRing } from './test-ring'
import { ran } from './testing'

const [, TABLE = ''] = readFileSync('docs/reference/command-line.md', 'utf8').split('| Exit code | Meaning |')

/** The codes of the rows that contain the words. */
const codesOf = (words: string): number[] =>
  [...TABLE.matchAll(/^\| (\d+) \|.*/gm)].filter(([row]) => row.includes(words)).map(([, code]) => Number(code))

const targets = new Map<string, string>()
let ring: CliRing
const emptyLab = inlineLab()
vi.stubEnv('TORUS_LAB_TOKEN', 'the-token-of-the-empty-lab')
const rest = labRest(emptyLab, { ...apiSettings({}), host: '127.0.0.1', version: '0' })

beforeAll(async () => {
  ring = await cliRing(1)
  const stopped = await cliRing(1)
  targets.set('NODE', ring.addresses[0]!).set('STOPPED', stopped.addresses[0]!)
  targets.set('STOPPED_LAB', `http://${stopped.addresses[0]}`).set('FOLDER', tmpdir())
  targets.set('EMPTY_LAB', `http://127.0.0.1:${await rest.listen(0)}`)
  await stopped.close()
})
afterAll(() => Promise.all([ring.close(), rest.close(), emptyLab.close()]))

test.each([
  ['Success', 'put a 1 --at NODE'],
  ['a missing key', 'get absent --at NODE'],
  ['a request that fails after the target has answered', 'put a 1 --at EMPTY_LAB'],
  ['bad input', 'put a 1 --ttl soon --at NODE'],
  ['no answer', 'get a --at STOPPED'],
  ['no answer', 'put a 1 --at STOPPED'],
  ['no answer', 'status --at STOPPED'],
  ['no answer', 'status --at STOPPED_LAB'],
  ['a port in use', 'node --listen NODE'],
  ['an unwritable file', 'snapshot export FOLDER --at EMPTY_LAB']
])('"%s" has the exit code of torus-lab %s', async (words, line) => {
  const { code, err } = await ran(...line.split(' ').map((word) => targets.get(word) ?? word))
  expect(codesOf(words), err).toEqual([code])
})

test.each([
  ['a failed check', EXIT_OF.safety],
  ['the search was incomplete', EXIT.undecided],
  ['did not heal', EXIT_OF.liveness],
  ['the code under test crashed', EXIT_OF.crash],
  ['cannot create the hosts', EXIT.notHere],
  ['Ctrl+C during a shutdown', EXIT.interrupted],
  ['pipe was closed', EXIT.unread]
])('"%s" is listed under %i', (words, code) => {
  expect(codesOf(words)).toEqual([code])
})
