/** Builds `out/` if the sources have changed since the last build. */
import { createHash, randomUUID } from 'node:crypto'
import { accessSync, constants, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { renameOver } from '../../src/main/util/rename-over.mjs'
import { ROOT, complain, inRoot, requireUsablePath, runTool } from './project.mjs'

const STAMP = '.built-from'
/** About ten seconds on Windows, where a virus scanner may first read the whole build. */
const RENAME_TRIES = 200
/** The editor's page is part of the app, and shows these pages of the manual. */
const EDITOR_SOURCES = [
  'scripts/lib/web.mjs',
  'scripts/lib/pyodide.mjs',
  'docs/learn/build-your-own-chord.md',
  'docs/reference/program-protocol.md',
  'docs/learn/editor.md'
]
const SOURCES = [
  'src',
  'proto',
  'resources',
  'electron.vite.config.ts',
  'scripts/lib/browsers.mjs',
  'tsconfig.json',
  'package-lock.json',
  ...EDITOR_SOURCES
]
export const EDITOR_OUTPUT = 'out/renderer/python.html'
const OUTPUTS = [
  'out/main/index.cjs',
  'out/main/cli.cjs',
  'out/main/host.cjs',
  'out/main/reader.cjs',
  'out/main/unpacker.cjs',
  'out/main/rings.cjs',
  'out/main/measure.cjs',
  'out/preload/index.cjs',
  'out/renderer/index.html',
  EDITOR_OUTPUT
]

function* filesUnder(path) {
  if (!existsSync(path)) return
  let entries
  try {
    entries = readdirSync(path, { withFileTypes: true })
  } catch {
    yield path
    return
  }
  for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const inside = join(path, entry.name)
    if (entry.isDirectory()) yield* filesUnder(inside)
    else if (!/\.test\.tsx?$/.test(entry.name)) yield inside
  }
}

/** A digest of the bundle's sources. It hashes contents, so a checkout does not look like a change. */
export function sourceDigest() {
  const hash = createHash('sha256')
  for (const source of SOURCES)
    for (const file of filesUnder(inRoot(source))) hash.update(`${relative(ROOT, file)}\0`).update(readFileSync(file))
  return hash.digest('hex')
}

function isFresh(digest) {
  if (!OUTPUTS.every((path) => existsSync(inRoot(path)))) return false
  try {
    return readFileSync(inRoot('out', STAMP), 'utf8') === digest
  } catch {
    return false
  }
}

/**
 * Builds main, preload and renderer into `out/`; with `force`, even if nothing changed. The new build replaces the old
 * one only when complete, so a running app or another build never sees half of a bundle.
 */
export async function ensureBuilt({ force = false, quiet = true } = {}) {
  const digest = sourceDigest()
  if (!force && isFresh(digest)) return
  requireUsablePath()
  if (quiet) complain('Building the app…')
  const next = inRoot(`out.next-${process.pid}`)
  try {
    const env = { ...process.env, TORUS_LAB_OUT: next }
    const args = ['build', '--logLevel', 'warn']
    const building = runTool('electron-vite/bin/electron-vite.js', args, { quiet, env })
    const editor = import('./web.mjs').then(({ editorPage }) => editorPage())
    await Promise.allSettled([building, editor])
    const { code, output } = await building
    if (code !== 0) throw new Error(`the build failed with exit code ${code}:\n${output}`)
    addEditor(join(next, 'renderer'), await editor)
    writeFileSync(join(next, STAMP), digest)
    replaceOut(next)
  } finally {
    rmSync(next, { recursive: true, force: true, maxRetries: 5 })
  }
}

function addEditor(folder, { html, licenses }) {
  writeFileSync(join(folder, basename(EDITOR_OUTPUT)), html)
  const list = join(folder, 'licenses.json')
  const all = [...JSON.parse(readFileSync(list, 'utf8')), ...licenses]
  writeFileSync(list, JSON.stringify([...new Map(all.map((one) => [`${one.name}@${one.version}`, one])).values()]))
}

/** Bundles the lab on virtual time that most window tests use. */
export async function buildVirtualLab() {
  const args = ['build', '--config', 'e2e/harness/vite.config.ts', '--logLevel', 'warn']
  const { code, output } = await runTool('vite/bin/vite.js', args, { quiet: true })
  if (code !== 0) throw new Error(`the tests' lab cannot be built:\n${output}`)
}

/** After a first build with `sudo`, `out/` belongs to root. */
function isReadOnly(folder) {
  try {
    accessSync(folder, constants.W_OK)
    return false
  } catch ({ code }) {
    return code === 'EACCES'
  }
}

/** Replaces only what the build makes, because `out/` may also hold the user's files. */
function replaceOut(next) {
  const suffix = randomUUID().slice(0, 8)
  if (isReadOnly(inRoot('out'))) {
    renameOver(inRoot('out'), inRoot(`out.old-${suffix}`), RENAME_TRIES)
    complain(`Renamed out to out.old-${suffix}, because you may not write to it.`)
  }
  mkdirSync(inRoot('out'), { recursive: true })
  // Without a stamp, an interrupted replacement does not pass for a complete build.
  rmSync(inRoot('out', STAMP), { force: true })
  const names = [...readdirSync(next).filter((one) => one !== STAMP), STAMP]
  // A folder that root has built can be renamed only within its parent.
  const oldOf = (name) => inRoot('out', `.${name}.old-${suffix}`)
  for (const name of names) {
    if (existsSync(inRoot('out', name))) renameOver(inRoot('out', name), oldOf(name), RENAME_TRIES)
    renameOver(join(next, name), inRoot('out', name), RENAME_TRIES)
  }
  for (const name of names) rmSync(oldOf(name), { recursive: true, force: true, maxRetries: 5 })
}
