import { expect, it, onTestFinished } from 'vitest'
import { FakeLab } from '../../api/test/fake-lab'
import { apiSettings } from '../../startup/api-options'
import { labRest } from './lab-rest'

async function answersOf(values: { 'rate-limit'?: string }): Promise<Response[]> {
  const rest = labRest(new FakeLab(), { ...apiSettings(values), host: '127.0.0.1', version: 'test' })
  onTestFinished(() => rest.close())
  const url = `http://127.0.0.1:${await rest.listen(0)}/health`
  return Promise.all(Array.from({ length: 30 }, () => fetch(url)))
}

it('answers 429 with Retry-After beyond --rate-limit', async () => {
  const refused = (await answersOf({ 'rate-limit': '2' })).filter(({ status }) => status === 429)
  expect(refused.length).toBeLessThanOrEqual(28)
  expect(refused[0]?.headers.get('retry-after')).toBe('1')
  expect(await refused[0]?.json()).toMatchObject({ code: 8, message: 'too many requests: the limit is 2 per second' })
})

it('has no limit by default', async () => {
  expect((await answersOf({})).filter(({ status }) => status === 429)).toEqual([])
})

it.each(['0', 'ten'])('refuses the limit %s', (limit) => {
  expect(() => apiSettings({ 'rate-limit': limit })).toThrow(new RegExp(`--rate-limit.*${limit}`))
})
