import { useEffect, useMemo, useState } from 'react'
import type { RecordingSpan } from '../../../shared/recording/types'
import { sendRequest } from '../../state/queries/session'
import { isOneMoment, recordShown, useSession, useWindow } from '../../state/window/lab'
import { gapsOf, type RecordGap } from './gaps'

/** How often to fetch the recording's spans, ms of lab time. A recording loses detail only slowly. */
const EVERY_MS = 30_000

/** The gaps in the displayed recording. A plain snapshot has no recording, and must not show those of the live one. */
export function useGaps(): readonly RecordGap[] {
  const [spans, setSpans] = useState<readonly RecordingSpan[]>([])
  const seconds = useSession((lab) => lab.seconds)
  const of = useWindow((state) => recordShown(state).of)
  const isLoaded = useSession((lab) => lab.loaded)
  const lacksRecording = useWindow(isOneMoment)
  const period = useSession((lab) => Math.floor(lab.atMs / EVERY_MS))
  useEffect(() => {
    if (!isLoaded || lacksRecording) return
    let current = true
    void sendRequest('record.info', of === undefined ? {} : { of }).then(
      (answer) => current && answer.ok && setSpans(answer.value.stretches)
    )
    return () => void (current = false)
  }, [of, period, isLoaded, lacksRecording])
  return useMemo(() => gapsOf(lacksRecording ? [] : spans, seconds), [lacksRecording, spans, seconds])
}
