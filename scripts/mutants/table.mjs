/**
 * Deliberate faults of the core, each a change of one expression. `find` stands once in its file; `tests` notice. Where
 * another guard makes up for the fault, `maskedBy` names it, and the tests are to pass.
 */
import { RECORDS } from './records.mjs'
import { VIEWS } from './views.mjs'
import { RING } from './ring.mjs'

export const MUTANTS = [...RECORDS, ...VIEWS, ...RING]
