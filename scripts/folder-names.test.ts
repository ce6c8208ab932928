/** The project builds under the names that people give to folders, or says at once that it cannot. */
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'

/** A folder of this name with copies of some of the project's paths, and without `.git`, like a downloaded archive. */
function copyTo(name: string, paths: string[]): string {
  const parent = mkdtempSync(join(tmpdir(), 'torus-lab-names-'))
  onTestFinished(() => rmSync(parent, { recursive: true, force: true }))
  for (const path of paths) cpSync(path, join(parent, name, path), { recursive: true })
  return join(parent, name)
}

test('the app builds in a path with spaces, brackets, punctuation and letters beyond ASCII', () => {
  const root = copyTo(`Zoë's CS 451 (Fall) [R&D] 100% 分布/torus-lab (1)`, [
    ...['scripts', 'src', 'proto', 'resources', 'docs/learn', 'docs/reference', 'docs/teach'],
    ...['package.json', 'package-lock.json', 'tsconfig.json', 'electron.vite.config.ts', 'LICENSE'],
    // Node resolves the links below to their real paths, which would hide the name from Pyodide.
    'node_modules/pyodide'
  ])
  mkdirSync(join(root, 'node_modules/.cache'))
  for (const name of readdirSync('node_modules'))
    if (!existsSync(join(root, 'node_modules', name)) && !name.startsWith('.vite'))
      symlinkSync(resolve('node_modules', name), join(root, 'node_modules', name), 'junction')
  const args = ['scripts/torus-lab.mjs', '--version']
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' })
  expect([status, stdout], stderr).toEqual([0, expect.stringMatching(/^torus-lab \d/)])
}, 600_000)

test.each(['torus-lab.mjs', 'test.mjs'])('%s refuses a path with # in one sentence, before installing', (script) => {
  const root = copyTo('C#', ['scripts', 'package.json', 'package-lock.json', 'src/main/cli/launch', 'src/main/util'])
  const { status, stderr } = spawnSync(process.execPath, [join('scripts', script)], { cwd: root, encoding: 'utf8' })
  expect([status, stderr]).toEqual([1, expect.stringMatching(/^Torus Lab cannot be built in a path with "#".*C#\n$/)])
})
