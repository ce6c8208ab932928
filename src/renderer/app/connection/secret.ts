import { secretIn } from '../../../shared/api/connection'
import { pageStorage } from '../../ui/storage'

/** The localStorage key that saves the secret for reloads and other tabs. Unlike cookies, it is scoped by port. */
export const SECRET_KEY = 'torus-lab.door'

/** The lab's secret: from the URL, which is then cleared of it, or else from storage; '' if there is none. */
export function takeSecret(
  url: Pick<Location, 'hash' | 'pathname' | 'search'>,
  history: Pick<History, 'replaceState'>,
  storage: Pick<Storage, 'getItem' | 'setItem'> | null
): string {
  const given = secretIn(url.hash)
  if (given === null) return read(storage)
  history.replaceState(null, '', url.pathname + url.search)
  try {
    storage?.setItem(SECRET_KEY, given)
  } catch {
    // Storage is full or forbidden. The page still has the secret until it reloads.
  }
  return given
}

let taken: string | undefined

/** This page's secret. */
export const pageSecret = (): string => (taken ??= takeSecret(location, history, pageStorage))

function read(storage: Pick<Storage, 'getItem'> | null): string {
  try {
    return storage?.getItem(SECRET_KEY) ?? ''
  } catch {
    return ''
  }
}
