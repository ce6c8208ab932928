import { expect, test } from 'vitest'
import { PEER_METHODS } from '../../../shared/model/peer-methods'
import { METHODS } from './messages'

test('the window offers every method for breakpoints, except those that no node of a lab calls', () => {
  expect([...PEER_METHODS, 'put', 'get', 'delete', 'lookup', 'declareGone', 'roster'].sort()).toEqual(
    Object.keys(METHODS).sort()
  )
})
