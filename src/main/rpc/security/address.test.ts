/** Addresses are only text here: nothing in this file opens a socket. */
import { afterEach, expect, test } from 'vitest'
import { allowNetwork, allowNetworkOf, checkAddress, forgetNetworks, parseAddress } from './address'

const FOREIGN = 'address is outside the networks of this ring'

afterEach(forgetNetworks)

test.each([
  'unix:/tmp/socket',
  'unix:///tmp/socket:1',
  'dns:///example.com:80',
  'ipv4:127.0.0.1:80',
  'xds:///service:1',
  'http://127.0.0.1:80',
  '127.0.0.1',
  '127.0.0.1:0',
  '127.0.0.1:70000',
  '127.0.0.1:80/path',
  '[fe80::1%eth0]:80',
  'user@127.0.0.1:80',
  ' 127.0.0.1:80',
  `${'a'.repeat(300)}:1`
])('%j is not an address', (address) => {
  expect(() => checkAddress(address)).toThrow('address is not host:port')
})

test.each(['10.0.0.1:80', '169.254.169.254:80', 'dns:53', 'example.com:80'])(
  '%j is refused as outside the ring’s networks',
  (address) => {
    expect(() => checkAddress(address)).toThrow(`${FOREIGN}: ${address}`)
  }
)

test('loopback is allowed, and so is a node’s network once the node listens there', () => {
  for (const address of ['', '127.0.0.1:1', '127.9.8.7:65535', '[::1]:50051'])
    expect(checkAddress(address)).toBe(address)
  expect(() => checkAddress('192.0.2.77:50051')).toThrow(FOREIGN)
  allowNetworkOf('192.0.2.5')
  expect(checkAddress('192.0.2.77:50051')).toBe('192.0.2.77:50051')
  expect(() => checkAddress('192.0.3.77:50051')).toThrow(FOREIGN)
  expect(parseAddress('[::1]:50051')).toEqual({ host: '::1', port: 50_051 })
})

test('a network or domain that the user allowed is accepted, and no adjacent one', () => {
  const addresses = ['198.51.100.9:1', '[2001:db8:7::9]:1', 'node-1.ring.example:1']
  for (const address of addresses) expect(() => checkAddress(address)).toThrow(FOREIGN)
  for (const network of ['198.51.100.0/25', '2001:db8:7::/48', '*.Ring.example'])
    expect(allowNetwork(network)).toBe(true)
  for (const address of addresses) expect(checkAddress(address)).toBe(address)
  for (const address of ['198.51.100.200:1', '[2001:db8:8::9]:1', 'ring.example:1', 'evilring.example:1'])
    expect(() => checkAddress(address)).toThrow(FOREIGN)
})

test('resetting forgets networks, names and domains, including cached addresses', () => {
  allowNetworkOf('192.0.2.5')
  allowNetworkOf('localhost')
  allowNetwork('*.ring.example')
  const addresses = ['192.0.2.77:1', 'localhost:1', 'node-1.ring.example:1']
  for (const address of addresses) checkAddress(address)
  forgetNetworks()
  for (const address of addresses) expect(() => checkAddress(address)).toThrow(FOREIGN)
  expect(checkAddress('127.0.0.1:1')).toBe('127.0.0.1:1')
})
