/** Installs the dependencies if they differ from the lock file. */
import { readFileSync } from 'node:fs'
import { complain, inRoot, requireUsablePath, runNpm } from './project.mjs'

function packagesOf(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8')).packages
  } catch {
    return undefined
  }
}

/**
 * The binary is an optional package, which npm silently leaves out on a Node or a system that it does not support.
 *
 * @param {Record<string, unknown>} installed
 * @returns {boolean}
 */
function lacksBundler(installed = {}) {
  const paths = Object.keys(installed)
  return paths.includes('node_modules/rolldown') && !paths.some((path) => path.includes('@rolldown/binding-'))
}

/** Describes the first difference between the lock file and the installed packages; null if there is none. */
export function installedDiffers(lock, installed) {
  if (installed === undefined) return 'nothing is installed yet'
  for (const [path, wanted] of Object.entries(lock ?? {})) {
    if (path === '' || wanted.optional || wanted.devOptional || wanted.peer) continue
    if (installed[path] === undefined) return `${path.replace('node_modules/', '')} is missing`
    if (installed[path].version !== wanted.version) return `${path.replace('node_modules/', '')} is another version`
  }
  return lacksBundler(installed) ? "the bundler's binary is missing" : null
}

/** Runs `npm ci` unless `node_modules` already matches the lock file. */
export async function ensureInstalled() {
  const difference = installedDiffers(
    packagesOf(inRoot('package-lock.json')),
    packagesOf(inRoot('node_modules/.package-lock.json'))
  )
  if (difference === null) return
  requireUsablePath()
  complain(`Installing the dependencies (${difference})…`)
  // An npm that runs this script passes its own settings on through the environment.
  const overrides = ['--global=false', '--dry-run=false', '--include=dev', '--include=optional']
  // npm refuses this one in a project's installation, unless it comes from a file.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_config_allow[_-]scripts$/i.test(name))
  )
  const { code, output } = await runNpm(['ci', '--no-fund', '--no-audit', '--ignore-scripts', ...overrides], {
    env,
    quiet: true
  })
  if (code !== 0) throw new Error(`npm ci failed with exit code ${code}:\n${output}`)
  if (lacksBundler(packagesOf(inRoot('node_modules/.package-lock.json'))))
    throw new Error(
      `Torus Lab cannot be built, because npm installed no bundler for Node ${process.versions.node} on this system.`
    )
}
