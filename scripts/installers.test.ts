/** Settings of the installers that Linux can neither build nor run. */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { expect, test } from 'vitest'

const config = createRequire(import.meta.url)('../electron-builder.config.cjs')

// With any other value, electron-builder unpacks every launch into one folder, which it first deletes.
test('each launch of the portable app unpacks into a folder of its own', () => {
  expect(config.portable.unpackDirName).toBe(true)
})

// `enterPortableFolder` recognizes its own launcher by this name.
test("the portable launcher sets the variables that the app reads, with the package's name", () => {
  const launcher = readFileSync('node_modules/app-builder-lib/templates/nsis/portable.nsi', 'utf8')
  expect(launcher).toContain('("PORTABLE_EXECUTABLE_DIR", "$EXEDIR")')
  expect(launcher).toContain('("PORTABLE_EXECUTABLE_FILE", "$EXEPATH")')
  expect(launcher).toContain('("PORTABLE_EXECUTABLE_APP_FILENAME", "${APP_FILENAME}")')
  // With these options, electron-builder would use the product's name instead.
  expect(config.portable).not.toHaveProperty('oneClick')
  expect(config.portable).not.toHaveProperty('perMachine')
})

test('the app tells macOS why it uses the local network', () => {
  expect(config.mac.extendInfo?.NSLocalNetworkUsageDescription).toMatch(/^Torus Lab .+\.$/)
})
