import { expect, it } from 'vitest'
import { redact, withoutDetails } from './redact'

const HIDDEN = { showsValues: false, isProgram: false }

it.each([
  ['data folder cannot be used: /home/ada/my ring', 'data folder cannot be used'],
  ['cannot open /home/ada/ring', 'cannot open'],
  ['cannot open rings/first', 'cannot open'],
  ['cannot open \\\\server\\ring', 'cannot open'],
  ["no such file, open 'ring.secret'", 'no such file, open'],
  ['apple expected to be "red"', 'apple expected to be'],
  ['/home/ada', 'details hidden'],
  ["the candidate's log is behind", "the candidate's log is behind"],
  ['', '']
])('cuts the details from %j', (text, shown) => expect(withoutDetails(text)).toBe(shown))

it('cuts a field that it does not know, and keeps names', () => {
  const data = { key: 'a/b: c', added: [{ tomorrow: 'saved to /home/ada' }], size: 1, none: null }
  expect(redact(data, HIDDEN)).toEqual({ ...data, added: [{ tomorrow: 'saved to' }] })
})

it("hides the values in a load's verdict and a scenario's failures", () => {
  const data = { verdict: { violation: { text: 'read 17' } }, scenario: { failures: ['apple is red'] } }
  expect(redact(data, HIDDEN)).toEqual({ verdict: {}, scenario: { failures: ['An expectation was not met.'] } })
})

it('shows no reason code that tells more than the text without its details', () => {
  const deleted = { reason: 'disk is refusing writes: data folder was deleted', reasonCode: 'folder-deleted' }
  const restarting = { reason: 'ring is restarting: start 10.0.0.2:7000', reasonCode: 'restarting' }
  expect(redact([deleted, restarting], HIDDEN)).toEqual([
    { reason: 'disk is refusing writes' },
    { reason: 'ring is restarting', reasonCode: 'restarting' }
  ])
  expect(redact(restarting, { ...HIDDEN, isProgram: true })).not.toHaveProperty('reasonCode')
})
