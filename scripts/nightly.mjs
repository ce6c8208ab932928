// npm run nightly: several hours of searches for unknown bugs. A failure in one search does not stop the others.
// Arguments name the areas to search: npm run nightly -- restarts window
import { ensureBuilt } from './lib/build.mjs'
import { ensureInstalled } from './lib/install.mjs'
import { searchesByArea } from './lib/nightly-searches.ts'
import { run, runScript, print } from './lib/project.mjs'

// A fresh seed each night; a test that fails with it prints it.
process.env.FUZZ_SEED ??= String(Date.now() % 2 ** 31)
// A search that lacks its tools must fail, because a skip would count as a pass.
process.env.CI ||= 'true'

function searchesOf(areas) {
  const byArea = searchesByArea(process.env.FUZZ_SEED)
  const known = Object.keys(byArea)
  const unknown = areas.find((area) => !known.includes(area))
  if (unknown !== undefined) throw new Error(`unknown area: ${unknown} (one of ${known.join(', ')})`)
  return (areas.length === 0 ? known : areas).flatMap((area) => byArea[area])
}

await runScript(async () => {
  const searches = searchesOf(process.argv.slice(2))
  await ensureInstalled()
  await ensureBuilt()
  const failed = []
  const unjudged = []
  for (const search of searches) {
    const env = { ...search.env, ...process.env }
    const variables = Object.keys(search.env ?? {}).map((name) => `${name}=${env[name]}`)
    const name = search.name ?? [...variables, 'node', ...search.args].join(' ')
    print(`\n== ${name} ==`)
    const { code } = await run(process.execPath, search.args, { env })
    // The largest model checks are meant to end at their bound on states.
    if (code === 2 && search.args.includes('--nightly')) unjudged.push(name)
    else if (code !== 0) failed.push(name)
  }
  const passed = searches.length - failed.length - unjudged.length
  print(
    `\n${passed} passed, ${unjudged.length} not judged, ${failed.length} failed (FUZZ_SEED=${process.env.FUZZ_SEED})`
  )
  for (const name of unjudged) print(`not judged: ${name}`)
  for (const name of failed) print(`failed: ${name}`)
  return failed.length === 0 ? 0 : 1
})
