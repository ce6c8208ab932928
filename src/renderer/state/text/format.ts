/** Number formats: a space before the unit, one decimal for % and s, two for ms, and times as mm:ss.s. */
import { idLabel, isDecimal, exactLabel, keyLabel } from '../../../shared/ring/ids'

/** 79,234 ms as "01:19.2". */
export function clockTime(ms: number): string {
  const tenths = Math.max(0, Math.floor(ms / 100))
  const minutes = Math.floor(tenths / 600)
  const rest = tenths % 600
  const seconds = `${String(Math.floor(rest / 10)).padStart(2, '0')}.${rest % 10}`
  if (minutes < 100) return `${String(minutes).padStart(2, '0')}:${seconds}`
  return `${Math.floor(minutes / 60)}:${String(minutes % 60).padStart(2, '0')}:${seconds}`
}

/** "0.8 s". */
export const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`

/** "0.4 s ago", "38 s ago", "12 min ago". */
export function ago(ms: number): string {
  if (ms < 10_000) return `${seconds(Math.max(0, ms))} ago`
  return ms < 120_000 ? `${Math.round(ms / 1000)} s ago` : `${Math.round(ms / 60_000)} min ago`
}

/** A fraction as "5.0 %". */
export const percent = (share: number): string => `${(share * 100).toFixed(1)} %`

/** "512 B", "1.4 KiB". */
export function bytes(size: number): string {
  if (size < 1024) return `${size} B`
  if (size < 1024 * 1024) return `${(size / 1024).toFixed(1)} KiB`
  return `${(size / (1024 * 1024)).toFixed(1)} MiB`
}

/** A full id in groups of four, "8fb0 f040 …", or in decimal on a small ring. */
export const groupId = (id: string): string => (isDecimal(id) ? idLabel(id) : (id.match(/.{1,4}/g)?.join(' ') ?? id))

/** A key's id for tables: the first eight digits with an ellipsis, or `K54` on a small ring. */
export const longerId = (id: string): string => (id.length > 8 ? `${id.slice(0, 8)}…` : exactLabel(id, keyLabel))

/** The time left until a wall-clock expiry: "expires in 12.4 s", or "never expires". */
export function expiry(expiresAt: number | null, nowWallMs: number): string {
  if (expiresAt === null) return 'never expires'
  const left = expiresAt - nowWallMs
  if (left <= 0) return 'expired'
  if (left < 120_000) return `expires in ${seconds(left)}`
  const minutes = Math.round(left / 60_000)
  return minutes < 120 ? `expires in ${minutes} min` : `expires in ${Math.round(minutes / 60)} h`
}
