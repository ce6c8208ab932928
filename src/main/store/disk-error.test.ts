import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { diskError, reasonOf } from './disk-error'
import { lacksManifest } from './leveldb-repair'

test('a missing manifest is damage, in whichever language the system reports it', () => {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-disk-error-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const classify = (error: Error) => diskError(folder, error, lacksManifest(folder))
  writeFileSync(join(folder, 'CURRENT'), 'MANIFEST-000002\n')
  const error = new Error('IO error: MANIFEST-000002: Das System kann die angegebene Datei nicht finden.')
  expect(classify(error).why).toBe('damaged')
  expect(classify(Object.assign(new Error('IO error: LockFile'), { code: 'LEVEL_LOCKED' })).why).toBe('in-use')

  writeFileSync(join(folder, 'MANIFEST-000002'), '')
  expect(classify(new Error('IO error: 000003.log: Zugriff verweigert')).why).toBe('io')
})

test.each([
  ['There is not enough space on the disk.', 'free some space'],
  ['Access is denied.', 'write permission'],
  ['The media is write protected.', 'make it writable'],
  ['Data error (cyclic redundancy check).', 'check the disk']
])('Windows’ error “%s” gets advice', (message, advice) => {
  expect(reasonOf(new Error(message))).toContain(advice)
})

test.each([
  ['lock /data/LOCK: Resource temporarily unavailable', /^data folder is in use: \/data$/],
  ['lock /data/LOCK: Operation not supported', /cannot be locked: \/data: .*Operation not supported$/],
  ['LockFile /data/LOCK: Access is denied.', /cannot be locked: \/data: .*denied.*write permission/]
])('the lock failure “%s” names its cause, unless another program holds the lock', (message, expected) => {
  const error = Object.assign(new Error(`IO error: ${message}`), { code: 'LEVEL_LOCKED' })
  expect(diskError('/data', error).message).toMatch(expected)
})
