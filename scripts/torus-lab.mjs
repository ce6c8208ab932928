#!/usr/bin/env node
// The `torus-lab` executable of the package and the work tree, also used by the npm scripts. It loads the built command
// line into this process, so that input, output and signals reach it directly.
import { existsSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { ROOT, complain, inRoot, requireNode } from './lib/project.mjs'

requireNode()

/** Installs and builds in a work tree. A package is already built. */
async function makeReady() {
  if (!existsSync(inRoot('src'))) return
  const { ensureInstalled } = await import('./lib/install.mjs')
  await ensureInstalled()
  const { ensureBuilt } = await import('./lib/build.mjs')
  await ensureBuilt()
}

/**
 * `npm run` changes to the project's folder and may exit without signalling us, so undo the one and watch for the
 * other.
 */
function underNpmRun() {
  const { npm_package_json: manifest, INIT_CWD: typedIn } = process.env
  if (manifest !== inRoot('package.json') || process.cwd() !== ROOT || !typedIn) return
  process.chdir(typedIn)
  const parent = process.ppid
  setInterval(() => {
    if (process.ppid !== parent) process.kill(process.pid, 'SIGTERM')
  }, 500).unref()
}

try {
  await makeReady()
  underNpmRun()
  await import(pathToFileURL(inRoot('out/main/cli.cjs')).href)
} catch (error) {
  complain(error.message)
  process.exitCode = 1
}
