/** What viewers may cost the lab (docs/reference/limits.md). No limit is per address, because a class shares one. */
import type { Rate } from '../token-bucket'

const MAX_VIEWERS = 500
const MAX_VIEWER_REQUESTS_PER_SECOND = 30
const MAX_TOTAL_REQUESTS_PER_SECOND = 3000
const MAX_HTTP_REQUESTS_PER_SECOND = 1500
/** Time spent on replies that are not cached, per second. */
const MAX_VIEWER_WORK_MS = 100
const MAX_TOTAL_WORK_MS = 300

export interface ShareLimits {
  viewers: number
  viewerRequests: Rate
  totalRequests: Rate
  httpRequests: Rate
  /** These two count milliseconds. */
  viewerWork: Rate
  totalWork: Rate
  /** A viewer that has not answered one ping by the next is disconnected. */
  pingMs: number
}

const rateOf = (perSecond: number, burstSeconds: number): Rate => ({ perSecond, burst: perSecond * burstSeconds })

export const SHARE_LIMITS: ShareLimits = {
  viewers: MAX_VIEWERS,
  viewerRequests: rateOf(MAX_VIEWER_REQUESTS_PER_SECOND, 4),
  totalRequests: rateOf(MAX_TOTAL_REQUESTS_PER_SECOND, 4),
  httpRequests: rateOf(MAX_HTTP_REQUESTS_PER_SECOND, 4),
  viewerWork: rateOf(MAX_VIEWER_WORK_MS, 10),
  totalWork: rateOf(MAX_TOTAL_WORK_MS, 10),
  pingMs: 20_000
}
