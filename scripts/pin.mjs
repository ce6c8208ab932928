// npm run pin [-- COMMIT]: builds a released commit, by default HEAD, and saves in e2e/released what it adds to the
// interfaces, and the files that it writes.
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ensureInstalled } from './lib/install.mjs'
import { ROOT, inRoot, print, run, runScript } from './lib/project.mjs'

async function outputOf(command, args) {
  const { code, output } = await run(command, args, { quiet: true })
  if (code !== 0) throw new Error(`${[command, ...args].join(' ')} failed:\n${output}`)
  return output.trim()
}

await runScript(async () => {
  const hash = await outputOf('git', ['rev-parse', '--verify', `${process.argv[2] ?? 'HEAD'}^{commit}`])
  const commit = hash.slice(0, 7)
  const { version } = JSON.parse(await outputOf('git', ['show', `${hash}:package.json`]))
  const pinned = JSON.parse(readFileSync(inRoot('e2e/released/releases.json'), 'utf8'))[version]
  if (pinned !== undefined && existsSync(inRoot('e2e/released', pinned)))
    throw new Error(`version is already pinned in e2e/released/${pinned}: ${version}`)
  await ensureInstalled()
  const { runnerImport } = await import('vite')
  const { module: released } = await runnerImport(inRoot('e2e/released/pin.ts'))
  const scratch = mkdtempSync(join(tmpdir(), 'torus-pin-'))
  try {
    print(`Building ${version} (${commit})…`)
    const checkout = join(scratch, 'checkout')
    await outputOf('git', ['clone', '--quiet', '--shared', '--no-checkout', ROOT, checkout])
    await outputOf('git', ['-C', checkout, 'checkout', '--quiet', hash])
    await outputOf(process.execPath, [join(checkout, 'scripts/build.mjs')])
    const added = await released.pin(version, checkout, join(scratch, commit))
    cpSync(join(scratch, commit), inRoot('e2e/released', commit), { recursive: true })
    released.register(version, commit)
    print(`Pinned ${version} in e2e/released/${commit}.`)
    print(`Facts added: ${added.map(([listing, count]) => `${listing} ${count}`).join(', ')}.`)
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
})
