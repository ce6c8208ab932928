import { secretIn } from '../../shared/api/connection'

/** Where the secret stays over a reload and for a second tab: browsers keep this by port, unlike cookies. */
export const SECRET_KEY = 'torus-lab.door'

/** The secret of the lab that this page came from: out of the address, which then forgets it, or as kept; '' when there is none. */
export function takeSecret(
  place: Pick<Location, 'hash' | 'pathname' | 'search'>,
  history: Pick<History, 'replaceState'>,
  kept: Pick<Storage, 'getItem' | 'setItem'> | null
): string {
  const given = secretIn(place.hash)
  if (given === null) return read(kept)
  history.replaceState(null, '', place.pathname + place.search)
  try {
    kept?.setItem(SECRET_KEY, given)
  } catch {
    // Full or forbidden: this page has it all the same, until it is loaded again.
  }
  return given
}

/** The storage of this page's origin, or null where the browser forbids it. */
export function secretStorage(): Storage | null {
  try {
    return globalThis.localStorage ?? null
  } catch {
    return null
  }
}

function read(kept: Pick<Storage, 'getItem'> | null): string {
  try {
    return kept?.getItem(SECRET_KEY) ?? ''
  } catch {
    return ''
  }
}
