// npm run mutants: puts one deliberate fault at a time into the core (scripts/mutants/) and runs the tests that must notice.
// `-- TEXT` chooses those whose file or fault contains it.
import { posix, resolve } from 'node:path'
import { startVitest } from 'vitest/node'
import { inRoot, requireNode } from './lib/project.mjs'
import { MUTANTS } from './mutants/table.mjs'

/** The table names tests from `src/main/chord`; some lie beside it. */
const pathOf = (test) => posix.join('src/main/chord', test)

requireNode()
const wanted = process.argv.slice(2)
const mutants = MUTANTS.filter(({ file, fault }) => wanted.every((text) => `${file} ${fault}`.includes(text)))
if (mutants.length === 0) {
  process.stderr.write(`mutants: none matches ${wanted.join(' ')}\n`)
  process.exit(2)
}

const TESTS = [...new Set(mutants.flatMap(({ tests }) => tests))].map(pathOf)
let active = null
const plugin = {
  name: 'mutant',
  enforce: 'pre',
  transform(code, id) {
    if (active === null || id.split('?')[0] !== resolve(inRoot(), active.file)) return undefined
    return { code: code.replace(active.find, () => active.put), map: null }
  }
}
const vitest = await startVitest(
  'test',
  [],
  // Not by vitest.config.ts: its projects do not take plugins from here, and share modules between files.
  {
    ...{ root: inRoot(), config: false, watch: true, standalone: true, reporters: [{}] },
    ...{ include: TESTS, setupFiles: ['scripts/lib/patient-tests.ts'], testTimeout: 180_000 }
  },
  { plugins: [plugin], server: { watch: null } }
)

/** The first test that fails with a mutant in place of the code, or null when all pass; null is the code itself. */
async function firstToFail(mutant, tests) {
  for (const { file } of [active, mutant].filter((one) => one !== null)) vitest.invalidateFile(resolve(inRoot(), file))
  active = mutant
  const found = await vitest.globTestSpecifications(tests.map(pathOf))
  if (found.length < tests.length) throw new Error(`test missing: ${tests.join(', ')}`)
  const { testModules } = await vitest.rerunTestSpecifications(found)
  // Those of earlier runs are in there as well.
  const files = new Set(found.map(({ moduleId }) => moduleId))
  for (const module of testModules.filter(({ moduleId }) => files.has(moduleId))) {
    // A mutant that does not even load is a mistake in the table.
    const [error] = module.errors()
    if (error !== undefined) throw new Error(`${mutant?.fault ?? 'no mutant'}: ${error.message}`)
    for (const test of module.children.allTests('failed')) return test.fullName
  }
  return null
}

const wrong = []
for (const mutant of mutants) {
  const { file, fault, tests, maskedBy } = mutant
  const by = await firstToFail(mutant, tests)
  const result = by !== null ? `caught by "${by}"` : maskedBy === undefined ? 'SURVIVES' : `masked by ${maskedBy}`
  process.stdout.write(`${file.replace('src/main/chord/', '')}: ${fault}: ${result}\n`)
  if ((by !== null) !== (maskedBy === undefined)) wrong.push(fault)
}
// What fails without a mutant proves nothing.
const unsound = await firstToFail(null, [...new Set(mutants.flatMap(({ tests }) => tests))])
if (unsound !== null) process.stdout.write(`fails without a mutant as well: "${unsound}"\n`)
const masked = mutants.filter(({ maskedBy }) => maskedBy !== undefined).length
process.stdout.write(
  `${mutants.length} mutants, ${masked} masked by another guard, ${wrong.length} not as the table says\n`
)
await vitest.close()
process.exit(wrong.length === 0 && unsound === null ? 0 : 1)
