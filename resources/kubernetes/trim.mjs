// Removes from a build what the desktop app also omits (electron-builder.config.cjs): source maps, types, and already bundled code.
import { globSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'

const { files } = createRequire(import.meta.url)('../../electron-builder.config.cjs')
for (const pattern of files) {
  // Licences of bundled code, which the desktop app ships as one file.
  if (!pattern.startsWith('!') || pattern.endsWith('/licenses.json')) continue
  for (const path of globSync(pattern.slice(1))) rmSync(path, { recursive: true, force: true })
}
