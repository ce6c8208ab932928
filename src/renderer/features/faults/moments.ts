/** The conditions, other than a message, that a fault or a breakpoint can wait for. */
import type { Condition } from '../../../shared/model/condition'

export const MOMENTS: Record<string, { label: string; when: Condition }> = {
  broken: { label: 'an invariant breaks', when: { predicate: 'any', level: 'broken' } },
  healing: { label: 'the ring is no longer ideal', when: { not: { ring: 'ideal' } } },
  ideal: { label: 'the ring is ideal', when: { ring: 'ideal' } },
  lost: { label: 'a key is lost', when: { lostKeys: 1 } },
  moving: { label: 'keys begin to move', when: { transfers: 'moving' } }
}
