/** Files that hold one secret and nothing else: on a command line every program of the machine could read it. */
import { MAX_SETTINGS_BYTES } from '../../shared/limits'
import { readTextFileSync, whyUnread } from '../util/regular-file'
import { OptionError } from './options'

/** The secret in a file, without the space around it; `what` names it in errors. Throws OptionError. */
export function secretIn(file: string, what: string): string {
  try {
    const text = readTextFileSync(file, MAX_SETTINGS_BYTES).trim()
    if (text === '') throw new Error('it is empty')
    return text
  } catch (cause) {
    throw new OptionError(`${what} cannot be read: ${whyUnread(file, cause)}`)
  }
}

/** The token of Torus's nodes; undefined without a file. Throws OptionError where a header cannot carry it. */
export function torusTokenOf(file: string | undefined): string | undefined {
  if (file === undefined) return undefined
  const token = secretIn(file, '--torus-token')
  if (!/^[\x21-\x7e]+$/.test(token)) throw new OptionError(`--torus-token holds no token: ${file}`)
  return token
}
