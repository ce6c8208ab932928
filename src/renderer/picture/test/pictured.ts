/** A fixed ring for tests of the picture, and a lookup on it. */
import type { LookupView } from '../../../shared/model/types'

export const PICTURED_IDS = [
  '055f',
  '0dd7',
  '0f38',
  '12da',
  '3237',
  '4e90',
  '5457',
  '6682',
  '7e4e',
  '81e1',
  '82fb',
  '8fb0',
  '9521',
  'b07c',
  'c6b2',
  'f360'
].map((start) => start + 'f040c47d8048c261b4dc9d92e17a50a50d4f')

/** A lookup on that ring. */
export function pictureLookup(): LookupView {
  const full = (start: string): string => PICTURED_IDS.find((id) => id.startsWith(start)) ?? start
  return {
    lookup: 'l1',
    op: 'get',
    key: 'user:0013',
    target: 'd90a82c2'.padEnd(40, '0'),
    origin: full('12da'),
    owner: full('f360'),
    predecessor: full('c6b2'),
    path: [
      { from: full('12da'), to: full('9521'), via: 'finger', exponent: 159, tookMs: 0.08, ok: true },
      { from: full('9521'), to: full('c6b2'), via: 'finger', exponent: 157, tookMs: 0.07, ok: true },
      { from: full('c6b2'), to: full('f360'), via: 'owner', tookMs: 0.06, ok: true }
    ],
    hops: 2,
    timeouts: 0,
    tookMs: 0.21,
    atMs: 72_000,
    ok: true,
    result: 'found'
  }
}
