/** Packs Pyodide for the editor's page. Only the build's own script runs in it here, never a student's. */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { gzipSync } from 'node:zlib'
import { loadPyodide, version } from 'pyodide'
import { renameOver } from '../../src/main/util/rename-over.mjs'
import { inRoot } from './project.mjs'

const SOURCES = 'src/main/programs/python'
const RUNNER = ['lab_runner.py', 'lab_stdin.py', 'lab_portability.py']
const read = (name) => readFileSync(inRoot(SOURCES, name), 'utf8')

async function packLibrary() {
  // Without `indexURL`, Pyodide reads its folder from a stack trace, which goes wrong if the path has parentheses.
  const folder = inRoot('node_modules/pyodide')
  const python = await loadPyodide({ indexURL: folder, packageCacheDir: folder })
  for (const name of RUNNER) python.FS.writeFile(name, read(name))
  python.runPython(read('pack_library.py'))
  return python.FS.readFile('library.zip')
}

/** The gzipped result of `make`, which takes seconds and changes only with its inputs. */
async function cached(inputs, make) {
  const digest = createHash('sha256')
    .update([version, ...inputs].join('\0'))
    .digest('hex')
  const file = inRoot('node_modules/.cache/torus-lab', `${digest}.gz`)
  if (existsSync(file)) return readFileSync(file)
  const bytes = gzipSync(await make(), { level: 9 })
  mkdirSync(dirname(file), { recursive: true })
  // Another build may be reading it.
  writeFileSync(`${file}.${process.pid}`, bytes)
  renameOver(`${file}.${process.pid}`, file)
  return bytes
}

/** The gzipped interpreter and library, by the ids of their blocks in the page. */
export const pythonFiles = async () => ({
  'python-wasm': await cached([], () => readFileSync(inRoot('node_modules/pyodide/pyodide.asm.wasm'))),
  'python-library': await cached([...RUNNER, 'pack_library.py'].map(read), packLibrary)
})

/** Its package has no licence file. */
export const pyodideLicense = () => ({
  name: 'pyodide',
  version,
  identifier: 'MPL-2.0',
  text: readFileSync(inRoot('resources/pyodide-license.txt'), 'utf8').trim()
})
