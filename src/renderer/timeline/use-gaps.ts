import { useEffect, useMemo, useState } from 'react'
import type { RecordingSpan } from '../../shared/recording/types'
import { sendRequest } from '../state/session'
import { recordShown, useSession, useWindow } from '../state/lab'
import { gapsOf, type RecordGap } from './gaps'

/** A record loses detail slowly: it is asked for its stretches this often, ms of lab time. */
const EVERY_MS = 30_000

/** The gaps of the record that is shown. */
export function useGaps(): readonly RecordGap[] {
  const [stretches, setStretches] = useState<readonly RecordingSpan[]>([])
  const seconds = useSession((lab) => lab.seconds)
  const of = useWindow((state) => recordShown(state).of)
  const isLoaded = useSession((lab) => lab.loaded)
  const turn = useSession((lab) => Math.floor(lab.atMs / EVERY_MS))
  useEffect(() => {
    if (!isLoaded) return
    let current = true
    void sendRequest('record.info', of === undefined ? {} : { of }).then(
      (answer) => current && answer.ok && setStretches(answer.value.stretches)
    )
    return () => void (current = false)
  }, [of, turn, isLoaded])
  return useMemo(() => gapsOf(stretches, seconds), [stretches, seconds])
}
