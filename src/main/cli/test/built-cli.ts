/** Builds the command line, for tests that need a separate process. */
import { mkdtemp } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'vite'

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))

/** Builds it into a new folder, which the caller removes; the program is `cli.cjs` in it. */
export async function buildCli(): Promise<string> {
  const outDir = await mkdtemp(join(ROOT, 'node_modules', '.cli-test-'))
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
  return outDir
}
