/** Builds the command line, for tests that need a separate process. */
import { existsSync } from 'node:fs'
import { cp, mkdtemp, rename } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { sourceDigest } from '../../../../scripts/lib/build.mjs'

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))

/** Returns a new folder with `cli.cjs` and the entries of its threads, which the caller removes. */
export async function buildCli(): Promise<string> {
  // The files of a run share its temporary folder. The digest keeps a run in watch mode current.
  const shared = join(tmpdir(), `cli-${sourceDigest()}`)
  if (!existsSync(shared)) await buildInto(shared)
  // Inside the project, the bundle finds its dependencies and the .proto files as the shipped one does.
  const own = await mkdtemp(join(ROOT, 'node_modules', '.cli-test-'))
  await cp(shared, own, { recursive: true })
  return own
}

async function buildInto(folder: string): Promise<void> {
  const outDir = await mkdtemp(`${folder}-`)
  const { build } = await import('vite')
  await build({
    root: ROOT,
    configFile: false,
    logLevel: 'error',
    build: {
      ssr: true,
      outDir,
      target: 'node26',
      minify: false,
      rollupOptions: {
        input: {
          cli: 'src/main/cli/index.ts',
          host: 'src/main/cluster/thread/worker.ts',
          reader: 'src/main/lab/import/worker.ts',
          'spare-host': 'src/main/cluster/thread/spare-worker.ts'
        },
        output: { format: 'cjs', entryFileNames: '[name].cjs', chunkFileNames: '[name].cjs' }
      }
    }
  })
  await rename(outDir, folder).catch((cause: unknown) => {
    // Another file may have finished the same build first.
    if (!existsSync(folder)) throw cause
  })
}
