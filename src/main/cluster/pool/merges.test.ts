/** Several hosts report what one host would, even if they disagree. */
import { expect, test } from 'vitest'
import type { KeyHistoryView, KeyRow } from '../../../shared/api/responses'
import { blankView } from '../../../shared/model/node-view'
import type { NodeState, NodeView, TaskView } from '../../../shared/model/types'
import type { HostBatch } from '../../host/protocol/batch'
import type { KeyQuery } from '../../host/protocol/operations'
import { disputedKeys, mergeHistories, mergeKeys, withNewestRows } from './merged-lists'
import { SplitTasks } from './split-tasks'
import type { PoolHost } from './threads'
import { Totals } from './totals'

const rowOf = (key: string, node: string, size: number): KeyRow => ({
  key,
  id: '05',
  owner: '10',
  holders: [node],
  size,
  expiresAt: null
})

/** A host's history of a key. Null `data` is a deletion. */
const historyOf = (key: string, node: string, writtenMs: number, data: string | null): KeyHistoryView => ({
  row: rowOf(key, node, data?.length ?? 0),
  value: data === null ? null : { encoding: 'utf8', data, size: data.length, expiresAt: null },
  copies: [{ node, version: `${writtenMs}.0.10`, deleted: data === null, stale: false }],
  changes: [],
  fromMs: 0
})

test('a history has the newest value and all copies, whichever host answers first', () => {
  const parts = [historyOf('a', '10', 9, 'old'), historyOf('a', '20', 10, 'newer')]
  for (const order of [parts, [...parts].reverse()])
    expect(mergeHistories(10, order)).toMatchObject({
      row: { size: 5 },
      value: { data: 'newer' },
      copies: [
        { node: '20', stale: false },
        { node: '10', stale: true }
      ]
    })
})

test('a list has neither the old size nor the deleted key that a cut-off host reports', () => {
  const query: KeyQuery = { search: '', node: null, offset: 0, limit: 10, sort: 'key', descending: false }
  const pages = [
    { total: 2, rows: [rowOf('a', '20', 5), rowOf('c', '20', 1)] },
    { total: 3, rows: [rowOf('a', '10', 3), rowOf('b', '10', 3), rowOf('c', '10', 1)] }
  ]
  expect(disputedKeys(query, pages, new Set(['20']))).toEqual(['a', 'b'])
  const histories = [historyOf('a', '20', 10, 'newer'), historyOf('b', '20', 10, null)]
  const reconciled = pages.map((page) => withNewestRows(page, histories))
  expect(mergeKeys(query, reconciled, () => true)).toMatchObject({
    total: 2,
    rows: [{ key: 'a', size: 5 }, { key: 'c' }]
  })
})

test.each<NodeState>(['hung', 'running'])(
  'the keys of a silent %s owner count once, before and after a takeover',
  (state) => {
    const owner = (id: string, start: string, epoch: number, keys: number): NodeView => ({
      ...blankView({ id, address: '' }, id === '10' ? state : 'running', 0),
      keys,
      views: [{ start, end: id, epoch, members: [], state: 'serving' }]
    })
    for (const other of [owner('20', '10', 1, 10), owner('20', '20', 2, 20)]) {
      const totals = new Totals()
      for (const host of [{}, {}]) totals.take(host, { keys: 20 })
      expect(totals.changes([owner('10', '20', 1, 10), other]).keys).toBe(20)
    }
  }
)

test('a task is not done while a host has yet to report its part', async () => {
  const part: TaskView = { task: 't1', title: 'Import', done: 0, total: 0, state: 'done', startedAtMs: 0 }
  const hosts = [0, 1].map(() => ({ host: { call: async () => ({ task: part }) } }) as unknown as PoolHost)
  const tasks = new SplitTasks()
  const ended = tasks.run(
    { task: 't1', title: 'Import', from: null, source: { kind: 'entries', entries: [] } },
    hosts,
    async () => 0
  )
  const states = hosts.map((host) => tasks.onBatch(host, { tasks: [part] } as HostBatch).tasks[0]?.state)
  expect([...states, (await ended).state]).toEqual(['running', 'done', 'done'])
})
