/** Reads secrets from files, because every process on the computer can read a command line. */
import { MAX_SETTINGS_BYTES } from '../../shared/ring/limits'
import { readTextFileSync, whyUnread } from '../util/regular-file'
import { INVALID_TOKEN, trimToken } from '../util/token-text'
import { OptionError } from './options'

/** The secret in a file, trimmed; `what` names it in errors. Throws OptionError. */
export function secretIn(file: string, what: string): string {
  try {
    const text = readTextFileSync(file, MAX_SETTINGS_BYTES).trim()
    if (text === '') throw new Error('it is empty')
    return text
  } catch (cause) {
    throw new OptionError(`${what} cannot be read: ${whyUnread(file, cause)}`)
  }
}

/** The token that a client presents: from `file`, or else from the variable; empty if there is none. Throws OptionError. */
export function clientToken(variable: string, file?: string): string {
  const token = trimToken(file === undefined ? (process.env[variable] ?? '') : secretIn(file, 'token'))
  if (token === null) throw new OptionError(`${INVALID_TOKEN}: ${file ?? variable}`)
  return token
}

/** The token of Torus nodes; undefined without a file. Throws OptionError if it is not valid in a header. */
export function torusTokenOf(file: string | undefined): string | undefined {
  if (file === undefined) return undefined
  const token = secretIn(file, '--torus-token')
  if (!/^[\x21-\x7e]+$/.test(token)) throw new OptionError(`--torus-token is not a valid token: ${file}`)
  return token
}
