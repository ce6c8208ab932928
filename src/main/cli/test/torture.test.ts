import { expect, test } from 'vitest'
import { DEFAULT_REPLICAS } from '../../../shared/ring/limits'
import { judgeKey } from '../../verify/torture/judge'
import { parseOptions } from '../../startup/options'
import { readTorture, TORTURE_OPTIONS } from '../verify/torture-options'
import { report } from '../../verify/torture/report'

test('the final read of a key is checked against all acknowledged writes', () => {
  const written = { kind: 'write', value: '1', startMs: 0, endMs: 1 } as const
  const newer = { kind: 'write', value: '2', startMs: 2, endMs: 3 } as const
  const deleted = { kind: 'write', value: null, startMs: 4, endMs: 5 } as const
  const last = (value: string | null) => ({ kind: 'read', value, startMs: 8, endMs: 9 }) as const
  const end = (...history: Parameters<typeof judgeKey>[1]): string => judgeKey('k', history, null).end
  expect(end(written, last('1'))).toBe('right')
  expect(end(written, last(null))).toBe('missing')
  expect(end(written, newer, last('1'))).toBe('stale')
  expect(end(written, deleted, last('1'))).toBe('resurrected')
  expect(judgeKey('k', [written], 'timeout')).toMatchObject({ end: 'unanswered', linearizable: true })
  const loss = { kind: 'loss', value: null, startMs: 6, endMs: 7 } as const
  expect(end(written, newer, loss, last(null))).toBe('right')
  expect(judgeKey('k', [written, newer, last('1')], null)).toMatchObject({
    staleReads: 1,
    linearizable: false,
    detail: 'k: write 1 was read at 8 ms, expected write 2'
  })
})

test('the summary has the counts, and a late ring or an unanswered key fails the run', () => {
  const history = [{ kind: 'write', value: '1', startMs: 0, endMs: 1 } as const]
  const clients = {
    keys: new Map([['k', { history, failingSinceMs: null, awayMs: 0 }]]),
    tookMs: [1],
    answered: 1,
    failed: 0,
    acknowledged: 1,
    direct: { retries: 3, errors: [] }
  }
  const counts = {
    kills: 1,
    joins: 0,
    leaves: 0,
    unfinished: 0,
    hangs: 0,
    freezes: 2,
    cuts: 0,
    cancelledCalls: 8,
    slowdowns: 1
  }
  const outcome = {
    clients,
    churn: { counts, errors: [], excused: 0 },
    keys: [judgeKey('k', [...history, { kind: 'read', value: '1', startMs: 2, endMs: 3 }], null)],
    rest: { tookMs: 1500, missing: null },
    lateRest: null,
    exceptions: [],
    verdicts: { calls: 20_000, wrong: 1, excused: 4 },
    losses: new Map()
  }
  const { lines, failed } = report(outcome)
  expect(failed).toBe(false)
  expect(lines.at(-3)).toMatch('1 false suspicion in 20000 calls, 0.50 in 10,000; 4 more')
  expect(lines.slice(-2)).toEqual([
    'at rest 1.5 s after the last fault',
    '1 acknowledged, 0 lost, 0 stale, 0 non-linearizable, 0.0 s unavailable'
  ])
  expect(report({ ...outcome, clients: { ...clients, acknowledged: 0 } }).failed).toBe(true)
  const buggy = report({ ...outcome, exceptions: ['unexpected exception: oops'] })
  expect([buggy.failed, buggy.lines[0]]).toEqual([true, 'unexpected exception: oops'])
  const restless = report({ ...outcome, rest: { tookMs: 60_000, missing: '1 nodes behind' } })
  expect(restless.failed).toBe(true)
  expect(restless.lines.at(-2)).toBe('not at rest 60.0 s after the last fault: 1 nodes behind')
  const late = { rest: { tookMs: 60_000, missing: '1 node behind' }, lateRest: { tookMs: 90_000, missing: null } }
  expect(report({ ...outcome, ...late }).failed).toBe(true)
  expect(report({ ...outcome, ...late }).lines.at(-2)).toBe(
    'before the final reads: at rest 90.0 s after the last fault'
  )
  const silent = report({ ...outcome, keys: [judgeKey('k', history, 'no answer within 5000 ms')] })
  expect([silent.failed, silent.lines[0], silent.lines.at(-1)]).toEqual([
    true,
    'k: unanswered: no answer within 5000 ms',
    '1 acknowledged, 0 lost, 1 unanswered, 0 stale, 0 non-linearizable, 0.0 s unavailable'
  ])
})

test('options are read, and a bad one is named', () => {
  const read = (args: string[]) => readTorture(parseOptions(args, TORTURE_OPTIONS))
  expect(read([])).toEqual({
    minutes: 5,
    seed: 1,
    nodes: 24,
    clients: 8,
    keys: 400,
    replicas: DEFAULT_REPLICAS,
    rates: { kills: 30, joins: 10, leaves: 10, hangs: 5, freezes: 5, cuts: 2, cancels: 300, slowdowns: 3 },
    links: { delayMs: 100, lossPercent: 5 }
  })
  expect(read(['--minutes', '0.5', '--hangs=30', '--kills=0'])).toMatchObject({
    minutes: 0.5,
    rates: { hangs: 30, kills: 0 }
  })
  expect(read(['--delay', '0', '--loss=20'])).toMatchObject({ links: { delayMs: 0, lossPercent: 20 } })
  expect(() => read(['--loss', '51'])).toThrow('--loss is not a whole number from 0 to 50: 51')
  expect(() => read(['--minutes', '0'])).toThrow('--minutes is not in 0 to 1440: 0')
  expect(() => read(['--kills', '-1'])).toThrow('--kills')
  expect(() => read(['--nodes', '5'])).toThrow('--nodes is not a whole number from 6 to 128: 5')
})
