import { expect, it } from 'vitest'
import { shareStart } from './share-options'

it('is off by default', () => expect(shareStart({})).toBeNull())

it.each([
  ['0.0.0.0:8765', '0.0.0.0', 8765],
  ['[::]:0', '::', 0],
  ['lab.example:80', 'lab.example', 80]
])('reads %s', (share, host, port) => {
  expect(shareStart({ share })?.request).toEqual({ host, port, showsValues: false })
})

it.each(['8765', ':8765', 'lab.example', 'a:65536', 'http://a:1'])('refuses %s', (share) => {
  expect(() => shareStart({ share })).toThrow(`--share is not HOST:PORT, such as 0.0.0.0:8765: ${share}`)
})

it('refuses the other options without --share', () => {
  expect(() => shareStart({ 'share-values': true })).toThrow('--share-values needs --share')
})
