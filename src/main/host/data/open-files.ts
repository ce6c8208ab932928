/** Whether this process may open as many files as a ring needs: Node itself does not outlive it when there are too few. */
import { readdirSync } from 'node:fs'
import { LabFailure } from '../failure'

/** What each node has open at least: its port and both ends of a link, and the files of its folder. */
const OF_NODE = 3
const OF_FOLDER = 4
/** Few nodes fit under any limit, and asking for it takes a moment. */
const FEW = 48

interface Report {
  userLimits?: { open_files?: { soft: number | 'unlimited' } }
}

/** Throws LabFailure before any of `nodes` more begins; `keeps`: in folders. */
export function checkOpenFiles(nodes: number, keeps: boolean, most = limit): void {
  if (nodes <= FEW) return
  const needed = inUse() + nodes * (keeps ? OF_NODE + OF_FOLDER : OF_NODE)
  const allowed = most()
  if (needed <= allowed) return
  const what = `${nodes} nodes${keeps ? ' with folders' : ''}`
  const help = 'allow more (ulimit -n), or start fewer nodes'
  throw new LabFailure(
    'unavailable',
    `${what} need ${needed} open files, and this process may have ${allowed}: ${help}`
  )
}

/** Windows has no such limit. */
function limit(): number {
  const soft = (process.report?.getReport() as Report | undefined)?.userLimits?.open_files?.soft
  return typeof soft === 'number' ? soft : Number.POSITIVE_INFINITY
}

function inUse(): number {
  try {
    return readdirSync('/dev/fd').length
  } catch {
    return 0
  }
}
