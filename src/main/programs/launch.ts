/** Starts a student's command in a shell, with an environment that does not depend on the machine. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { homedir } from 'node:os'
import { dirname, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { passedOn } from './toolchain-variables'

/** What to run. It must come from the command line, never from a file, a link or an API call. */
export interface Program {
  readonly command: string
  readonly folder: string
  /** The time that a step may take (see `TimeMeter`); null for no limit. */
  readonly stepMs: number | null
  /** The user and group to run as. Default: those of this process. */
  readonly uid?: number | undefined
  /** If set, the program gets only these variables and those that toolchains need. */
  readonly variables?: readonly string[] | undefined
}

/** What a program may use, apart from its folder. */
export type Rights = Pick<Program, 'uid' | 'variables'>

/** Before version 18, Java takes its encoding from the locale. It sizes its heap by the machine's memory. */
const JAVA_OPTIONS = `-Dfile.encoding=UTF-8 -Dstdout.encoding=UTF-8${process.platform === 'linux' ? ' -Xmx768m' : ''}`
const JAVA_NOTICE = /^Picked up JAVA_TOOL_OPTIONS: .*\r?\n/gm
/** AddressSanitizer ends with a memory map and its legend, which would push the faulty line out of an excerpt. */
const SHADOW_MAP = /^Shadow byte.*\r?\n(?:(?: {2}|=>).*\r?\n)*/gm
/** No core files. If the machine runs out of memory, the kernel kills a program before it kills the lab. */
const LINUX_SETUP = 'ulimit -c 0; echo 1000 2>/dev/null >/proc/self/oom_score_adj; '

/**
 * The lab's secrets, the settings that would make a program pass on one machine and fail on another, and those that put
 * escape codes into its errors.
 */
const WITHHELD =
  /^(TORUS_|(ELECTRON_RUN_AS_NODE|FORCE_COLOR|PYTHON(_COLORS|UNBUFFERED|OPTIMIZE|WARNINGS|DEVMODE|INSPECT|SAFEPATH|ASYNCIODEBUG))$)/i

/** The words of a command, without their quotes. */
export const wordsOf = (command: string): string[] =>
  (command.match(/"[^"]*"|'[^']*'|[^\s;&|<>()"']+/g) ?? []).map((word) => word.replace(/^(["'])(.*)\1$/, '$2'))

/** The variables of a program: those of the lab that it may have (see `Program`), with UTF-8 for Python and Java. */
export function environmentOf(command: string, own = process.env, variables?: readonly string[]): NodeJS.ProcessEnv {
  const inherited =
    variables === undefined
      ? Object.fromEntries(Object.entries(own).filter(([name]) => !WITHHELD.test(name)))
      : passedOn(own, variables)
  const [first = '', ...others] = wordsOf(command.toLowerCase())
  // cmd.exe searches the current folder first, so `node node.js` would open node.js with the Windows Script Host.
  const extensions = own['PATHEXT']?.split(';').filter((one) => !others.includes(first + one.toLowerCase()))
  return {
    ...inherited,
    // Python orders sets by a random hash, which would make two runs of one seed differ.
    PYTHONHASHSEED: '0',
    PYTHONUTF8: '1',
    PYTHONIOENCODING: 'utf-8',
    JAVA_TOOL_OPTIONS: `${JAVA_OPTIONS} ${inherited['JAVA_TOOL_OPTIONS'] ?? ''}`.trim(),
    ...(extensions === undefined ? {} : { PATHEXT: extensions.join(';') })
  }
}

/** Starts the command as the leader of a process group, so that `killTree` reaches all that it starts. */
export function launch(
  { command, folder, uid, variables }: Omit<Program, 'stepMs'>,
  env: NodeJS.ProcessEnv = {}
): ChildProcessWithoutNullStreams {
  const isWindows = process.platform === 'win32'
  // cmd.exe reads `./node` as the command `.` with the switch `/node`.
  const line = isWindows ? command.replace(/^\.\/\S+/, (path) => path.replaceAll('/', '\\')) : command
  return spawn(`${process.platform === 'linux' ? LINUX_SETUP : ''}${line}`, {
    cwd: folder,
    env: { ...environmentOf(command, process.env, variables), ...env },
    shell: true,
    detached: !isWindows,
    windowsHide: true,
    ...(uid === undefined ? {} : { uid, gid: uid })
  })
}

/** A program's output with short paths, relative to its folder or to `~`. Recordings and students' pages show it. */
export function tidyOutput(text: string, folder: string): string {
  const prefixes = [
    [folder, `${pathToFileURL(folder).href}/`, ''],
    [folder, `${folder}${sep}`, ''],
    [homedir(), `${homedir()}${sep}`, `~${sep}`]
  ] as const
  return prefixes
    .filter(([path]) => dirname(path) !== path)
    .reduce(
      (short, [, prefix, instead]) => short.replaceAll(prefix, instead),
      text.replace(JAVA_NOTICE, '').replace(SHADOW_MAP, '')
    )
}
