import { expect, test } from 'vitest'
import { orderOf } from './order'

test('words of the command line become an order', () => {
  expect(orderOf('time', 'follow', ['12da'])).toEqual({ time: { do: 'follow', nodes: ['12da'] } })
  expect(orderOf('time', 'stop', [])).toEqual({ time: { do: 'stop' } })
  expect(orderOf('kademlia', 'find', ['key=a=b'])).toEqual({ kademlia: { do: 'find', key: 'a=b' } })
})

test('what no service knows is named', () => {
  expect(() => orderOf('tide', 'stop', [])).toThrow('unknown service: tide')
  expect(() => orderOf('time', 'travel', [])).toThrow('travel')
  expect(() => orderOf('time', 'follow', [])).toThrow('order to time')
  expect(() => orderOf('kademlia', 'find', [])).toThrow('either a key or an id is looked for')
  expect(() => orderOf('kademlia', 'find', ['id=xyz'])).toThrow('an id has up to 40 hex digits')
})
