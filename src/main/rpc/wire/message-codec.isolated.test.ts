/** Runs the tests of the wire format on the codec of the web page. */
import { expect, test, vi } from 'vitest'
import { messageCodec } from './message-codec'
import { messageCodec as webCodec } from './message-codec.web'
import './messages.test'

vi.mock('./message-codec', () => import('./message-codec.web'))

test('the codec under test is that of the web page', () => {
  expect(messageCodec).toBe(webCodec)
})
