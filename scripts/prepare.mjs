// npm runs this before packing the project and when installing it from git, so that the package contains the build.
import { existsSync } from 'node:fs'
import { complain, inRoot } from './lib/project.mjs'

// `npm install --omit=dev` installs no build tools.
if (existsSync(inRoot('node_modules/electron-vite')) || process.env.npm_command === 'pack') {
  const { ensureBuilt } = await import('./lib/build.mjs')
  await ensureBuilt().catch((error) => {
    complain(error.message)
    process.exitCode = 1
  })
}
