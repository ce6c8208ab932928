import { expect, it } from 'vitest'
import { loadCommands } from '../../../shared/api/load'
import { loadProblems, loadRequest, DEFAULT_LOAD } from './load-figures'

it('builds a request from the fields that the lab accepts', () => {
  expect(loadProblems(DEFAULT_LOAD)).toEqual({})
  const schema = loadCommands['load.start']
  expect(schema.parse(loadRequest(DEFAULT_LOAD, null))).toEqual(schema.parse({}))
  const texts = { ...DEFAULT_LOAD, rate: '50', distribution: 'zipf', forSeconds: '0.5', delete: '0' } as const
  expect(loadProblems(texts)).toEqual({})
  expect(schema.parse(loadRequest(texts, ['0a1f', '2b3c']))).toMatchObject({
    mix: { get: 50, put: 45, delete: 0 },
    distribution: 'zipf',
    ratePerSecond: 50,
    forMs: 500,
    from: ['0a1f', '2b3c']
  })
})

it('names the value of each field that the lab would refuse', () => {
  const texts = { ...DEFAULT_LOAD, keys: '0', valueBytes: '12.5', inFlight: 'many', rate: '0', forSeconds: '' }
  const problems = loadProblems(texts)
  expect(Object.keys(problems).sort()).toEqual(['forSeconds', 'inFlight', 'keys', 'rate', 'valueBytes'])
  expect(problems.inFlight).toBe('Requests in flight is not a whole number from 1 to 256: many')
  expect(loadProblems({ ...DEFAULT_LOAD, get: '0', put: '0', delete: '0' }).get).toContain('Mix has no requests')
})
