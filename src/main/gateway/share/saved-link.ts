/** The link that the presenter keeps for the next time: its secret in one file, and its address in another. */
import { randomBytes } from 'node:crypto'
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { type LinkAddress, linkAddress } from '../../../shared/api/share'
import { MAX_SETTINGS_BYTES } from '../../../shared/ring/limits'
import { fileToken } from '../../startup/api-options'
import { makePrivateFolders } from '../../util/make-folders'
import { readTextFileSync } from '../../util/regular-file'
import { writeWhole } from '../../util/write-whole'

/** 128 bits cannot be guessed, and keep the QR code coarse enough to scan from the back of a hall. */
const SECRET_BYTES = 16
const SECRET_FILE = 'share-secret'
const ADDRESS_FILE = 'share-link.json'

export class SavedLink {
  readonly #folder: string | undefined
  readonly #usersFile: string | undefined

  /** `usersFile` holds the secret of every link, whether or not the link is saved. */
  constructor(settingsFolder: string | undefined, usersFile: string | undefined) {
    this.#folder = settingsFolder
    this.#usersFile = usersFile
  }

  get hasSecret(): boolean {
    return existsSync(this.#usersFile ?? (this.#folder === undefined ? '' : join(this.#folder, SECRET_FILE)))
  }

  /** Undefined if the file is damaged or missing, as it is beside a secret that version 0.4.0 saved. */
  get address(): LinkAddress | undefined {
    if (this.#folder === undefined) return undefined
    try {
      return linkAddress.parse(JSON.parse(readTextFileSync(join(this.#folder, ADDRESS_FILE), MAX_SETTINGS_BYTES)))
    } catch {
      return undefined
    }
  }

  /** The secret for a link. If `isSaved`, it is the saved one, which is created if missing. */
  secret(isSaved: boolean): string {
    if (this.#usersFile !== undefined) return secretIn(this.#usersFile)
    if (!isSaved) return randomBytes(SECRET_BYTES).toString('base64url')
    if (this.#folder === undefined) throw new Error('link cannot be saved: there is no settings folder')
    makePrivateFolders(this.#folder)
    return secretIn(join(this.#folder, SECRET_FILE))
  }

  saveAddress(address: LinkAddress): void {
    if (this.#folder !== undefined) writeWhole(join(this.#folder, ADDRESS_FILE), `${JSON.stringify(address)}\n`)
  }

  delete(): void {
    if (this.#folder === undefined) return
    for (const name of [SECRET_FILE, ADDRESS_FILE]) rmSync(join(this.#folder, name), { force: true })
  }
}

function secretIn(file: string): string {
  const secret = fileToken(file, 'secret', SECRET_BYTES)
  if (!/^[\w-]+$/.test(secret)) throw new Error(`secret has characters other than letters, digits, _ and -: ${file}`)
  return secret
}
