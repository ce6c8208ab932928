/** Commands that arrive while a lab starts its first ring. */
import { expect, it, onTestFinished } from 'vitest'
import { dispatch } from '../../src/main/api/dispatch'
import { startRing } from '../../src/main/api/start-ring'
import { BEARER, httpRequest, restOf, ring } from './rest-harness'

it('lab.start is accepted while an empty lab looks for a saved ring', async () => {
  const lab = ring()
  onTestFinished(() => lab.close())
  const started = startRing(lab, { nodes: 0, sampleKeys: 0 })
  const reply = await dispatch(lab, 'lab.start', { count: 2 })
  expect([reply.ok, await started]).toEqual([true, 'The lab is empty: add the first node in the window.'])
})

it('a key command waits for the first ring', async () => {
  const lab = ring()
  const { rest, port } = await restOf(lab)
  onTestFinished(() => rest.close().then(() => lab.close()))
  const started = startRing(lab, { nodes: 3, sampleKeys: 50 })
  const body = '{"key":"user:0049"}'
  const got = await httpRequest(port, 'POST', '/api/lab/key.get', { headers: BEARER, body })
  expect(got, got.text).toMatchObject({ status: 200, json: { ok: true, value: { encoding: 'utf8' } } })
  await started
})
