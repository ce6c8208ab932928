/** Inspects and kills the processes that a program started. Only Linux can list them; elsewhere the lists are empty. */
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'

export interface ProcessInfo {
  readonly pid: number
  readonly parent: number
  readonly group: number
  readonly name: string
  readonly isRunning: boolean
  readonly cpuMs: number
}

/** The unit of CPU times in /proc. */
const TICK_MS = 10

/** Reading every process is slow, so `fromPid` can skip the older ones. */
export function listProcesses(fromPid = 0): ProcessInfo[] {
  if (process.platform !== 'linux') return []
  return readdirSync('/proc').flatMap((entry) => {
    if (!(Number(entry) >= fromPid)) return []
    try {
      const stat = readFileSync(`/proc/${entry}/stat`, 'latin1')
      const end = stat.lastIndexOf(')')
      const fields = stat.slice(end + 2).split(' ')
      const name = stat.slice(stat.indexOf('(') + 1, end)
      const cpuMs = (Number(fields[11]) + Number(fields[12])) * TICK_MS
      const [parent, group] = [Number(fields[1]), Number(fields[2])]
      return fields[0] === 'Z' ? [] : [{ pid: Number(entry), parent, group, name, isRunning: fields[0] === 'R', cpuMs }]
    } catch {
      // The process has just ended.
      return []
    }
  })
}

/** The process group of `leader`, and the descendants that have left it. */
export function treeOf(leader: number, all = listProcesses()): ProcessInfo[] {
  const tree = all.filter(({ group }) => group === leader)
  for (const { pid } of tree) tree.push(...all.filter(({ parent, group }) => parent === pid && group !== leader))
  return tree
}

export function killTree(leader: number, all = listProcesses()): void {
  if (process.platform === 'win32') {
    spawnSync('taskkill', ['/pid', String(leader), '/T', '/F'], { stdio: 'ignore', windowsHide: true })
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
