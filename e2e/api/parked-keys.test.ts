/** While the user's ring is parked, a script never takes another ring for it. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import { labRest } from '../../src/main/gateway/rest/lab-rest'
import type { Rest } from '../../src/main/gateway/rest/rest'
import { inlineLab, ok, settled, waitFor } from '../../src/main/lab/test/testing'
import type { Lab } from '../../src/main/lab/lab'
import { apiSettings } from '../../src/main/startup/api-options'
import { COMMANDS } from '../../src/shared/api/contract'

const VALUE = { encoding: 'utf8', data: 'blue' } as const
const KEY_REQUESTS: Record<string, object> = {
  'key.put': { key: 'k', value: VALUE },
  'key.get': { key: 'k' },
  'key.delete': { key: 'k' },
  'key.lookup': { key: 'k' },
  'key.follow': { keys: [] },
  'key.list': {},
  'key.history': { key: 'k' },
  'key.generate': { count: 1 },
  'key.import': { format: 'json', text: '{"k":"v"}' },
  'key.stake': { format: 'json', text: '{"k":"v"}' }
}

let lab: Lab
let rest: Rest
let request: (method: string, path: string, body?: object) => Promise<[number, string]>

beforeEach(async () => {
  lab = inlineLab()
  const settings = apiSettings({})
  rest = labRest(lab, { ...settings, host: '127.0.0.1', version: '0' })
  const origin = `http://127.0.0.1:${await rest.listen(0)}`
  request = async (method, path, body) => {
    const headers = { authorization: `Bearer ${settings.token}` }
    const response = await fetch(origin + path, { method, headers, body: body && JSON.stringify(body) })
    return [response.status, await response.text()]
  }
})

afterEach(async () => {
  await rest.close()
  await lab.close()
})

async function startRing(sampleKeys = 5): Promise<void> {
  await ok(lab, 'lab.start', { count: 3, sampleKeys })
  await settled(lab, 3)
}

async function startLesson(): Promise<void> {
  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  await startRing(0)
}

test('every route and command for keys is unavailable during a lesson, and says why', async () => {
  await startRing()
  await startLesson()
  const commands = COMMANDS.filter((name) => name.startsWith('key.'))
  const replies = await Promise.all([
    request('POST', '/api/keys', { key: 'k', value: 'QQ==' }),
    request('GET', '/api/keys/user:0001'),
    request('DELETE', '/api/keys/user:0001'),
    request('GET', '/api/lookup/user:0001'),
    ...commands.map((name) => request('POST', `/api/lab/${name}`, KEY_REQUESTS[name]))
  ])
  for (const reply of replies) expect(reply).toEqual([503, expect.stringContaining('has set the ring aside')])
  expect(lab.model.keys).toBe(0)

  await request('POST', '/api/lab/lab.reopen')
  expect(await request('GET', '/api/keys/user:0001')).toEqual([200, expect.stringContaining('"found":true')])
})

test('the window uses the keys of the temporary ring', async () => {
  await startRing()
  await startLesson()
  await ok(lab, 'key.put', { key: 'k', value: VALUE })
  expect((await ok(lab, 'key.get', { key: 'k' })).value).toMatchObject(VALUE)
})

test('a scenario that a script starts puts and reads its own keys', async () => {
  await startRing()
  const text = JSON.stringify({
    name: 'own',
    nodes: 2,
    steps: [{ put: { k: 'v' } }, { expect: { value: { k: 'v' } } }]
  })
  expect((await request('POST', '/api/lab/scenario.run', { text, confirm: true }))[0]).toBe(200)
  await waitFor(lab, () => expect(lab.model.scenario).toMatchObject({ state: 'passed', failures: [] }))
  await waitFor(lab, () => expect([lab.model.parked?.state.keys, lab.model.keys]).toEqual([5, 1]))
})

test('in a lab that had no ring, a script uses the temporary one', async () => {
  await startLesson()
  expect(await request('POST', '/api/keys', { key: 'k', value: 'QQ==' })).toEqual([200, '{"success":true}'])
  expect(await request('GET', '/api/keys/k')).toEqual([200, expect.stringContaining('"found":true')])
})
