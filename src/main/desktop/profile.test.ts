import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { prepareProfile } from './profile'

test('a profile is made where it can be, and the true reason told where not', () => {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-profile-'))
  const profile = join(folder, 'a', 'b')
  prepareProfile(profile)
  prepareProfile(profile)
  expect(readdirSync(profile)).toEqual([])
  const file = join(folder, 'file')
  writeFileSync(file, '')
  expect(() => prepareProfile(join(file, 'profile'))).toThrow(
    `profile folder cannot be written: ${join(file, 'profile')}: ENOTDIR`
  )
  expect(() => prepareProfile(profile, file)).toThrow(`folder of temporary files cannot be written: ${file}: ENOTDIR`)
  expect(existsSync(file)).toBe(true)
  rmSync(folder, { recursive: true })
})
