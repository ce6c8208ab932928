import { expect, test } from 'vitest'
import { EMPTY_LAB, type LoggedLookup } from '../../state/model/lab-view'
import { pathOfHops } from '../../test/hop-path'
import { nodeView } from '../../test/node-view'
import { cardInputs, cardsOf } from './use-cards'

test.each([
  [[true, true], '2 requests'],
  [[true, false, true, false], '4 requests, without the 2 that failed'],
  [[false], 'request, which failed']
])('the heading counts the failed requests among %j', (outcomes, words) => {
  const lookups = outcomes.map(
    (ok, i) => ({ seq: i + 1, ok, atMs: 100, tookMs: 1, path: pathOfHops(1) }) as LoggedLookup
  )
  const lab = { ...EMPTY_LAB, nodes: [nodeView('a'.repeat(40))], lookups }
  expect(cardsOf(cardInputs(lab), true).sample).toBe(words)
})
