import { expect, test } from 'vitest'
import { orderOf } from './order'

test('arguments become a service command', () => {
  expect(orderOf('time', 'follow', ['12da'])).toEqual({ time: { do: 'follow', nodes: ['12da'] } })
  expect(orderOf('time', 'stop', [])).toEqual({ time: { do: 'stop' } })
  expect(orderOf('kademlia', 'find', ['key=a=b'])).toEqual({ kademlia: { do: 'find', key: 'a=b' } })
})

test('an unknown service or command is named', () => {
  expect(() => orderOf('tide', 'stop', [])).toThrow('unknown service: tide')
  expect(() => orderOf('time', 'travel', [])).toThrow('travel')
  expect(() => orderOf('time', 'follow', [])).toThrow('order to time')
  expect(() => orderOf('kademlia', 'find', [])).toThrow('expected either a key or an id')
  expect(() => orderOf('kademlia', 'find', ['id=xyz'])).toThrow('an id has up to 40 hex digits')
})
