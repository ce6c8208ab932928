/** Fetches the ids of a small ring's keys, so that the picture can name them as the Chord paper's figures do. */
import { useEffect, useState } from 'react'
import { type Id, MAX_DECIMAL_BITS } from '../../../shared/ring/ids'
import { pastLab, useLab, usePreference, useWindow } from '../window/lab'
import { keyPage } from './sources'

/** More labels than this would bury those of the nodes. */
const MAX_NAMED_KEYS = 12
const NONE: readonly Id[] = []

/** The distinct ids of the keys; none if the ring is large or has too many keys. */
export function useKeyIds(): readonly Id[] {
  const isShown = usePreference('layers').keys
  const past = useWindow(pastLab)
  // Changes whenever the keys do.
  const mark = useLab(({ settings, keys, density }) =>
    isShown && settings.bits <= MAX_DECIMAL_BITS && keys > 0 && keys <= MAX_NAMED_KEYS
      ? `${settings.bits} ${keys} ${JSON.stringify(density)}`
      : null
  )
  const [found, setFound] = useState({ mark, ids: NONE })
  useEffect(() => {
    if (mark === null) return
    let isCurrent = true
    void keyPage({ sort: 'id', limit: MAX_NAMED_KEYS }).then((answer) => {
      if (isCurrent && answer.ok) setFound({ mark, ids: [...new Set(answer.value.rows.map(({ id }) => id))] })
    })
    return () => void (isCurrent = false)
  }, [mark, past])
  return found.mark === mark ? found.ids : NONE
}
