/** Runs each submission as a user of its own, so that it cannot change the grades or read other submissions. */
import { chmodSync, constants, lchownSync, readdirSync, realpathSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { listProcesses, uidOf } from '../process-tree'

/** A range that neither Debian nor systemd assigns. The users need no accounts. */
const UIDS = { first: 60_578, count: 600 }
/** A process can fork while its siblings are killed. */
const KILL_PASSES = 20

export class Users {
  readonly #taken = new Set<number>()
  /** Two runs on one machine start far apart. */
  #next = process.pid * 97

  /** Gives the folder to an unused user, and returns its id. */
  take(folder: string): number {
    const running = new Set(listProcesses().map(uidOf))
    for (let tries = 0; tries < UIDS.count; tries++) {
      const uid = UIDS.first + (this.#next++ % UIDS.count)
      if (this.#taken.has(uid) || running.has(uid)) continue
      this.#taken.add(uid)
      chmodSync(folder, 0o700)
      chownAll(folder, uid)
      return uid
    }
    throw new Error(`no unused user id from ${UIDS.first} on`)
  }

  /** Kills what the user has left running, such as a daemon. */
  release(uid: number): void {
    for (let pass = 0; pass < KILL_PASSES; pass++) {
      const left = listProcesses().filter((one) => uidOf(one) === uid)
      if (left.length === 0) break
      for (const { pid } of left) {
        try {
          process.kill(pid, 'SIGKILL')
        } catch {
          // The process has just ended.
        }
      }
    }
    this.#taken.delete(uid)
  }
}

/** Whether the users of `Users`, who own nothing and are in no group, can read a file or enter a folder. */
export function isOpenToAll(path: string): boolean {
  const real = realpathSync(path)
  const stats = statSync(real)
  const permission = stats.isDirectory() ? constants.S_IXOTH : constants.S_IROTH
  return (stats.mode & permission) !== 0 && (real === dirname(real) || isOpenToAll(dirname(real)))
}

/** Follows no link, so that a submission cannot take over a file outside it. */
function chownAll(folder: string, uid: number): void {
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) chownAll(join(folder, entry.name), uid)
    else lchownSync(join(folder, entry.name), uid, uid)
  lchownSync(folder, uid, uid)
}
