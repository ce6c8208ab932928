import { expect, test } from 'vitest'
import { PEER_METHODS } from '../../../shared/model/peer-methods'
import { METHODS } from './messages'

test('the window offers every method for breakpoints, except those that only clients call', () => {
  expect([...PEER_METHODS, 'put', 'get', 'delete', 'lookup'].sort()).toEqual(Object.keys(METHODS).sort())
})
