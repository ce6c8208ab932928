/** Settings of the installers that Linux can neither build nor run. */
import { createRequire } from 'node:module'
import { expect, test } from 'vitest'

const config = createRequire(import.meta.url)('../electron-builder.config.cjs')

// With any other value, electron-builder unpacks every launch into one folder, which it first deletes.
test('each launch of the portable app unpacks into a folder of its own', () => {
  expect(config.portable.unpackDirName).toBe(true)
})

test('the app tells macOS why it uses the local network', () => {
  expect(config.mac.extendInfo?.NSLocalNetworkUsageDescription).toMatch(/^Torus Lab .+\.$/)
})
