/** Selects the unit tests that also run on Electron's Node, which has its own TLS library, file system layer and threads. */
import { readFileSync, readdirSync } from 'node:fs'
import { inRoot } from './project.mjs'

/** The tests that CI runs there, as Vitest filters. */
export const CI_TESTS = ['src/main/rpc/security/', 'src/main/store/']

const SYSTEM_MODULES = /^src\/main\/(cli|cluster|rpc|store|util)\//
const USES_SYSTEM =
  /'node:(fs|child_process|worker_threads|tls|https)\b|RingTls|threaded(Host|Reader)|nodeProgram|dataDir/

/** The test files of `src/main` that touch TLS, disks, threads or processes. */
export function systemTests() {
  return readdirSync(inRoot('src/main'), { recursive: true })
    .map((path) => `src/main/${path.replaceAll('\\', '/')}`)
    .filter((path) => path.endsWith('.test.ts'))
    .filter((path) => SYSTEM_MODULES.test(path) || USES_SYSTEM.test(readFileSync(inRoot(path), 'utf8')))
}
