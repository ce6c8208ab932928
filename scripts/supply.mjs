// node scripts/supply.mjs: checks that third-party code is pinned: packages by checksum, workflow actions by commit.
import { readFileSync, readdirSync } from 'node:fs'
import { complain, inRoot } from './lib/project.mjs'
import { missingOptionals, unpinnedActions, withoutIntegrity } from './lib/lock.mjs'

const { packages } = JSON.parse(readFileSync(inRoot('package-lock.json'), 'utf8'))
const workflows = readdirSync(inRoot('.github/workflows')).filter((name) => /\.ya?ml$/.test(name))
const problems = [
  ...withoutIntegrity(packages).map((name) => `package without a checksum: ${name}`),
  ...missingOptionals(packages).map((name) => `optional package not in the lock: ${name}`),
  ...workflows.flatMap((name) =>
    unpinnedActions(readFileSync(inRoot('.github/workflows', name), 'utf8')).map(
      (action) => `action not pinned by commit: ${action} (${name})`
    )
  )
]
for (const problem of problems) complain(problem)
process.exitCode = problems.length === 0 ? 0 : 1
