/** Selects the unit tests that also run on Electron's Node, which has its own TLS library, file system layer and threads. */
import { readFileSync, readdirSync } from 'node:fs'
import { inRoot } from './project.mjs'

/** The tests that CI runs there, as Vitest filters. */
export const CI_TESTS = ['src/main/rpc/security/', 'src/main/store/']

/** The tests that the full tier runs there: those of TLS, stores, threads, starting processes and `util`. */
export const FULL_TESTS = [
  ...CI_TESTS,
  'src/main/cli/commands/attach.test.ts',
  'src/main/cli/commands/cert.isolated.test.ts',
  'src/main/cli/open-browser.isolated.test.ts',
  'src/main/cli/test/environments.test.ts',
  'src/main/cli/test/mixed-ring.isolated.test.ts',
  'src/main/host/data/',
  'src/main/lab/test/processes.test.ts',
  'src/main/lab/test/threaded-reader.test.ts',
  'src/main/lab/test/threaded.test.ts',
  'src/main/lab/test/threads.isolated.test.ts',
  'src/main/programs/process-tree.isolated.test.ts',
  'src/main/rpc/server/interrupted-calls.test.ts',
  'src/main/startup/node-program.isolated.test.ts',
  'src/main/util/'
]

const SYSTEM_MODULES = /^src\/main\/(cli|cluster|rpc|store|util)\//
const USES_SYSTEM =
  /'node:(fs|child_process|worker_threads|tls|https)\b|RingTls|threaded(Host|Reader)|nodeProgram|dataDir/

/** The other test files of `src/main` that touch TLS, disks, threads or processes. The nightly tier runs them. */
export function otherSystemTests() {
  return readdirSync(inRoot('src/main'), { recursive: true })
    .map((path) => `src/main/${path.replaceAll('\\', '/')}`)
    .filter((path) => path.endsWith('.test.ts') && !FULL_TESTS.some((filter) => path.startsWith(filter)))
    .filter((path) => SYSTEM_MODULES.test(path) || USES_SYSTEM.test(readFileSync(inRoot(path), 'utf8')))
}
