import { rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { messageOf } from '../../shared/util/errors'
import { makePrivateFolders } from '../util/make-folders'

/**
 * Creates the profile folder, and checks that it and the temporary folder are writable. Throws an error with the
 * reason.
 */
export function prepareProfile(folder: string, temporary = tmpdir()): void {
  writable('profile folder', folder, () => makePrivateFolders(folder))
  // It holds the socket through which a second instance reaches the first.
  writable('temporary folder', temporary)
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
