import { expiry } from '../state/text/format'
import { useLab } from '../state/window/lab'
import { useNow } from '../state/window/use-now'

/** How long a key has left at the displayed moment. `expiresAt` is in Unix ms. */
export function Expiry({ expiresAt }: { expiresAt: number | null }) {
  return expiresAt === null ? expiry(null, 0) : <Countdown expiresAt={expiresAt} />
}

function Countdown({ expiresAt }: { expiresAt: number }) {
  const startedAt = useLab((lab) => lab.startedAt)
  return expiry(expiresAt, startedAt + useNow(100))
}
