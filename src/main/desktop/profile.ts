import { rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { messageOf } from '../../shared/util/errors'
import { makeFolders } from '../util/make-folders'

/**
 * Makes the profile's folder, and sees that it and the folder of temporary files can be written. Throws an error that says
 * why not.
 */
export function prepareProfile(folder: string, temporary = tmpdir()): void {
  writable('profile folder', folder, () => makeFolders(folder))
  // The socket by which a second start reaches the first lies there.
  writable('folder of temporary files', temporary)
}

function writable(what: string, folder: string, make = () => {}): void {
  try {
    make()
    const probe = join(folder, `.torus-lab-${process.pid}`)
    writeFileSync(probe, '')
    rmSync(probe)
  } catch (cause) {
    const reason = messageOf(cause)
    throw new Error(`${what} cannot be written: ${folder}: ${reason}`, { cause })
  }
}
