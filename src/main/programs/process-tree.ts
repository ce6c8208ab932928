/** Inspects and kills the processes that a program started. Only Linux can list them; elsewhere the lists are empty. */
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { windowsTool } from '../util/windows-tool'

export interface ProcessInfo {
  readonly pid: number
  readonly parent: number
  readonly group: number
  readonly name: string
  /** Includes its children that have ended. */
  readonly cpuMs: number
}

/** The unit of CPU times in /proc. */
const TICK_MS = 10

/** A file of /proc; empty if its process has just ended. */
function readProc(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, 'latin1')
  } catch {
    return ''
  }
}

/** The fields of a `stat` file, from the state on. The name before them may hold any character. */
const fieldsOf = (stat: string): string[] => stat.slice(stat.lastIndexOf(')') + 2).split(' ')

/** Reading every process is slow, so `isWanted` can skip some. */
export function listProcesses(isWanted: (pid: number) => boolean = () => true): ProcessInfo[] {
  if (process.platform !== 'linux') return []
  return readdirSync('/proc').flatMap((entry) => {
    const stat = Number(entry) > 0 && isWanted(Number(entry)) ? readProc(`${entry}/stat`) : ''
    const fields = fieldsOf(stat)
    if (stat === '' || fields[0] === 'Z') return []
    const name = stat.slice(stat.indexOf('(') + 1, stat.lastIndexOf(')'))
    const cpuMs = fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) * TICK_MS, 0)
    return [{ pid: Number(entry), parent: Number(fields[1]), group: Number(fields[2]), name, cpuMs }]
  })
}

/** Whether any thread of the process runs, or waits for the processor or a disk. */
export function isRunnable({ pid }: ProcessInfo): boolean {
  try {
    const stateOf = (thread: string): string => fieldsOf(readProc(`${pid}/task/${thread}/stat`))[0] ?? ''
    return readdirSync(`/proc/${pid}/task`).some((thread) => ['R', 'D'].includes(stateOf(thread)))
  } catch {
    // The process has just ended.
    return false
  }
}

/** The most memory that the process has had in RAM. Address space that it has only reserved does not count. */
export function peakMemoryMb({ pid }: ProcessInfo): number {
  const status = readProc(`${pid}/status`)
  // gVisor reports only the current size.
  return Number((/^VmHWM:\s*(\d+)/m.exec(status) ?? /^VmRSS:\s*(\d+)/m.exec(status))?.[1] ?? 0) / 1024
}

/** The process's real user id; NaN if it has ended. */
export const uidOf = ({ pid }: ProcessInfo): number => Number(/^Uid:\s*(\d+)/m.exec(readProc(`${pid}/status`))?.[1])

/** The process group of `leader`, and the descendants that have left it. */
export function treeOf(leader: number, all = listProcesses()): ProcessInfo[] {
  const tree = all.filter(({ group }) => group === leader)
  for (const { pid } of tree) tree.push(...all.filter(({ parent, group }) => parent === pid && group !== leader))
  return tree
}

export function killTree(leader: number, all = listProcesses()): void {
  if (process.platform === 'win32') {
    spawnSync(windowsTool('taskkill.exe'), ['/pid', String(leader), '/T', '/F'], { stdio: 'ignore', windowsHide: true })
    return
  }
  for (const group of new Set([leader, ...treeOf(leader, all).map((one) => one.group)])) {
    try {
      process.kill(-group, 'SIGKILL')
    } catch {
      // The group has no process left.
    }
  }
}
