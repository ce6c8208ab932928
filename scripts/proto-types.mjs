// npm run proto:types: TypeScript types for observer.proto and torus.proto, by proto-loader's own generator. The options must be
// the ones that src/main/rpc/wire/protos.ts loads with. `-- --check` writes nothing and fails when the types are stale.
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ensureInstalled } from './lib/install.mjs'
import { inRoot, runScript, runTool, print } from './lib/project.mjs'

const OUT = inRoot('src/main/rpc/generated')
/** The other files need no types: src/main/rpc writes their messages directly from the protocol's own objects. */
const PROTOS = ['observer.proto', 'torus.proto']
const OPTIONS = [
  '--grpcLib=@grpc/grpc-js',
  '--longs=Number',
  '--enums=String',
  '--defaults',
  '--oneofs',
  '--includeComments'
]

async function generate(folder) {
  const args = [...OPTIONS, '--includeDirs=proto', `--outDir=${folder}`, ...PROTOS]
  const tool = '@grpc/proto-loader/build/bin/proto-loader-gen-types.js'
  const { code, output } = await runTool(tool, args, { quiet: true })
  if (code !== 0) throw new Error(`the types cannot be generated:\n${output}`)
}

/** The contents of a folder's TypeScript files, by path. */
function textsIn(folder) {
  const files = readdirSync(folder, { recursive: true }).filter((name) => name.endsWith('.ts'))
  return new Map(files.sort().map((name) => [name, readFileSync(join(folder, name), 'utf8')]))
}

async function check() {
  const folder = mkdtempSync(join(tmpdir(), 'proto-types-'))
  try {
    await generate(folder)
    const [fresh, saved] = [textsIn(folder), textsIn(OUT)]
    const stale = [...new Set([...fresh.keys(), ...saved.keys()])].filter((name) => fresh.get(name) !== saved.get(name))
    if (stale.length > 0) throw new Error(`types do not match proto/: ${stale.join(', ')} (npm run proto:types)`)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

await runScript(async () => {
  await ensureInstalled()
  if (process.argv.includes('--check')) return check()
  rmSync(OUT, { recursive: true, force: true })
  await generate(OUT)
  print('Generated src/main/rpc/generated from proto/.')
})
