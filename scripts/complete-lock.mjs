// node scripts/complete-lock.mjs: adds the missing checksums to package-lock.json, including those of optional packages
// for other platforms. npm omits the ones that its registry did not serve when the lock was written. Removing those
// entries makes npm resolve them again in full.
import { readFileSync, writeFileSync } from 'node:fs'
import { complain, inRoot, runNpm, print } from './lib/project.mjs'
import { missingOptionals, withoutIntegrity } from './lib/lock.mjs'

const path = inRoot('package-lock.json')
const read = () => JSON.parse(readFileSync(path, 'utf8'))

const lock = read()
const bare = Object.keys(lock.packages).filter((name) => withoutIntegrity({ [name]: lock.packages[name] }).length > 0)
for (const name of bare) delete lock.packages[name]
writeFileSync(path, `${JSON.stringify(lock, null, 2)}\n`)

const { code } = await runNpm(['install', '--package-lock-only', '--ignore-scripts', '--no-audit', '--no-fund'])
const { packages } = read()
const lacking = [...missingOptionals(packages), ...withoutIntegrity(packages)]
print(`${bare.length} packages had no checksum; ${lacking.length} have none now.`)
if (lacking.length > 0) complain(`registry did not serve: ${lacking.join(', ')}`)
process.exitCode = code === 0 && lacking.length === 0 ? 0 : 1
