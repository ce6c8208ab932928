/**
 * Benchmarks this build and another commit alternately, and compares figures of the same name. Parts that link the lab's
 * code run each build's own benchmark. Parts that drive the built program from outside run this benchmark on both.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseOnce } from './options.mjs'
import { ROOT, inRoot, run, runTool, print } from './project.mjs'

const OPTIONS = { against: { type: 'string' }, pairs: { type: 'string', default: '3' }, only: { type: 'string' } }

const OUTSIDE = ['launch', 'calm', 'grow', 'window', 'crowd', 'frames', 'clicks', 'page']

/** Bundles the benchmark of a built checkout, and returns its path. */
export async function buildBench(root = ROOT) {
  await build('vite/bin/vite.js', ['--config', 'bench/vite.config.ts'], root)
  return join(root, 'out/bench/bench.cjs')
}

async function build(tool, more, root) {
  const { code, output } = await runTool(tool, ['build', ...more, '--logLevel', 'warn'], { cwd: root, quiet: true })
  if (code !== 0) throw new Error(`the benchmark cannot be built in ${root}:\n${output}`)
}

/**
 * Prints the figures of both builds pair by pair, and the median of each one's ratios.
 *
 * @param {string[]} args `--against COMMIT`, and optionally `--pairs N` and `--only a,b`
 * @param {string} ownBench the benchmark of this checkout
 * @param {{ wrap: readonly string[], env: NodeJS.ProcessEnv }} launch the benchmark's command prefix and environment
 */
export async function compare(args, ownBench, { wrap, env }) {
  const { against, pairs, only } = parseOnce({ args, options: OPTIONS }).values
  if (!/^[1-9]\d?$/.test(pairs)) throw new Error(`pairs must be 1 to 99: ${pairs}`)
  await inWorktree(against, ROOT, async (folder) => {
    await build('electron-vite/bin/electron-vite.js', [], folder)
    const otherBench = await buildBench(folder)
    const named = only?.split(',')
    const outside = named?.filter((part) => OUTSIDE.includes(part)) ?? OUTSIDE
    const inside = named?.filter((part) => !OUTSIDE.includes(part))
    const measure = async (label, bench, parts, ...more) => {
      if (parts?.length === 0) return []
      if (parts !== undefined) more.push('--only', parts.join(','))
      const file = join(folder, 'figures.json')
      const [command, ...rest] = [...wrap, process.execPath, '--expose-gc', bench, ...more, '--json', file]
      const { code, output } = await run(command, rest, { env, quiet: true })
      if (code !== 0) throw new Error(`${label} cannot be measured:\n${output}`)
      return [...figuresOf(readJson(file))]
    }
    const ratios = new Map()
    for (let pair = 1; pair <= Number(pairs); pair++) {
      print(row(`pair ${pair} of ${pairs}`, 'this build', against.slice(0, 10), 'ratio'))
      const own = new Map(await measure('this build', ownBench, named))
      const other = new Map([
        ...(await measure(against, otherBench, inside)),
        ...(await measure(against, ownBench, outside, '--app', folder))
      ])
      for (const name of [...own.keys()].filter((key) => other.has(key))) {
        const ratio = own.get(name) / other.get(name)
        ratios.set(name, [...(ratios.get(name) ?? []), ratio])
        print(row(name, own.get(name), other.get(name), ratio.toFixed(2)))
      }
    }
    print(row('median', 'ratio'))
    for (const [name, found] of ratios) print(row(name, median(found).toFixed(2)))
  })
}

/** Flattens a `--json` report into figures with slash-separated names. */
export function* figuresOf(tree, path = '') {
  for (const [name, value] of Object.entries(tree ?? {}))
    if (typeof value === 'number') yield [path + name, value]
    else yield* figuresOf(value, `${path}${name}/`)
}

const row = (name, ...cells) => name.padEnd(28) + cells.map((cell) => String(cell).padStart(12)).join('')

const median = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]

/**
 * Checks a commit out into a temporary folder that shares this checkout's packages, and removes it after `use`.
 *
 * @param {string} commit
 * @param {string} root the repository
 * @param {(folder: string) => Promise<void>} use
 */
export async function inWorktree(commit, root, use) {
  const git = (...args) => run('git', args, { cwd: root, quiet: true })
  const known = await git('rev-parse', '--verify', '--quiet', '--end-of-options', `${commit}^{commit}`)
  if (known.code !== 0) throw new Error(`unknown commit: ${commit}`)
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-against-'))
  try {
    const { code, output } = await git('worktree', 'add', '--detach', folder, known.output.trim())
    if (code !== 0) throw new Error(`${commit} cannot be checked out:\n${output}`)
    const { dependencies = {} } = readJson(join(folder, 'package.json'))
    const { packages } = readJson(inRoot('node_modules/.package-lock.json'))
    for (const [name, wanted] of Object.entries(dependencies)) {
      const { version = 'none' } = packages[`node_modules/${name}`] ?? {}
      if (version !== wanted) throw new Error(`${commit} needs ${name} ${wanted}, installed is ${version}`)
    }
    symlinkSync(inRoot('node_modules'), join(folder, 'node_modules'), 'junction')
    await use(folder)
  } finally {
    // Detached, so that a second Ctrl+C does not reach it.
    spawnSync('git', ['worktree', 'remove', '--force', folder], { cwd: root, detached: true })
    rmSync(folder, { recursive: true, force: true })
  }
}

function readJson(file) {
  return JSON.parse(readFileSync(file, 'utf8'))
}
