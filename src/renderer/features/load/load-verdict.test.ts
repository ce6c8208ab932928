import { createElement } from 'react'
import { renderToStaticMarkup } from 'react-dom/server'
import { expect, it } from 'vitest'
import type { WorkloadView } from '../../../shared/model/load'
import { LoadVerdict } from './load-verdict'

const NOTHING = { keys: 7, operations: 40, wrongReads: 0, undecidedKeys: 0, sample: [] }

const shown = (seen: Partial<WorkloadView>): string => {
  const figures = { startedAtMs: 0, tookMs: 1000, perSecond: 0, p50Ms: null, p95Ms: null, p99Ms: null, staleReads: 0 }
  const workload = { state: 'done', answered: 0, failed: 40, errors: {}, verdict: null, ...figures, ...seen } as const
  return renderToStaticMarkup(createElement(LoadVerdict, { workload })).replace(/<[^>]*>/g, '')
}

it('reports a load with no answers as not judged, even if an older recording has a verdict', () => {
  expect(shown({})).toBe('Not judged: nothing was answered.')
  expect(shown({ verdict: NOTHING })).toBe('Not judged: nothing was answered.')
  expect(shown({ answered: 3 })).toBe('Not judged: no read could be checked.')
})

it('says nothing before a load is over, and the verdict of one that was checked', () => {
  expect(shown({ state: 'running' })).toBe('')
  expect(shown({ state: 'judging', answered: 3 })).toBe('')
  expect(shown({ answered: 40, verdict: NOTHING })).toContain('Linearizable: one order explains the 40 operations')
})

it('never shows a cut or undecided history as linearizable', () => {
  expect(shown({ answered: 50, verdict: NOTHING })).toBe('Not judged: only 40 of 50 operations were checked.')
  expect(shown({ answered: 40, verdict: { ...NOTHING, undecidedKeys: 1 } })).toMatch(/^Not judged: 1 key had too many/)
  expect(shown({ answered: 50, verdict: { ...NOTHING, wrongReads: 1 } })).toMatch(/^Not linearizable/)
})
