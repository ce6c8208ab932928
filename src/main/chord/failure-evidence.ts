/** What is a sign of a peer's death, and what proves it. */
import type { NodeRef } from '../../shared/model'
import type { ChordError } from './errors'
import type { Transport } from './ports'

/** So often in a row a connection has to be refused to prove a death: a reset on the way looks the same. */
const REFUSALS = 4

/** Nobody listens there, nobody answers, or it said so itself. */
export type Evidence = 'refused' | 'timeout' | 'told'

/** Whether that proves the death of a process: nobody listens there, or it said so itself. Silence does not. */
export function isProof(evidence: Evidence | null | undefined): boolean {
  return evidence === 'refused' || evidence === 'told'
}

/** Whether an error may mean that the peer is gone; the others are its answer. */
export function isSignOfDeath({ code }: ChordError): boolean {
  return code === 'unavailable' || code === 'timeout' || code === 'off-ring'
}

/** Whether somebody listens there; null where nothing is heard. */
export async function probeLiveness(
  transport: Transport,
  ref: NodeRef,
  timeoutMs: number
): Promise<'alive' | 'refused' | null> {
  for (let refusals = 0; refusals < REFUSALS; refusals++) {
    const found = await transport.probe(ref, timeoutMs)
    if (found !== 'refused') return found === 'silent' ? null : found
  }
  return 'refused'
}
