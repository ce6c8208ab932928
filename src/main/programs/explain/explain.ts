/** Puts a violation into words. Nothing here decides whether a run fails. */
import type { Evidence } from '../judge/evidence'
import type { Violation } from '../judge/violation'
import { guessedOwner, hiddenFailure } from './answers'
import { tooManyReplicas } from './replicas'
import { unmetExpectation } from './expectations'
import { failedRequest, keyNotAtOwner, misdirectedKey, misplacedDelete, misplacedWrite, wrongRead } from './keys'
import { failedLeave, hiddenLeaveFailure, staleNeighbor } from './leave'
import { droppedNeighbor, emptyList, processFault } from './steps'
import type { Finding } from './finding'
import { withHandlers } from './handlers'
import { withStarterAdvice } from './starter'

/** `isRightAlone`: the first wrong lookup succeeded when it was repeated with no others in progress. */
export function explain(evidence: Evidence, violation: Violation, isRightAlone = false): Finding {
  return withStarterAdvice(evidence, withHandlers(evidence, findingOf(evidence, violation, isRightAlone)))
}

function findingOf(evidence: Evidence, violation: Violation, isRightAlone: boolean): Finding {
  switch (violation.kind) {
    case 'fault':
      return processFault(evidence, violation)
    case 'budget':
      return {
        rule: 'budget',
        text: `The run took more than ${violation.limit}.`,
        hint: 'A round of maintenance needs only a few small messages, and a step should not sleep.',
        step: evidence.steps.at(-1),
        nodes: []
      }
    case 'expectation':
      return unmetExpectation(evidence, violation, isRightAlone)
    case 'empty-list':
      return emptyList(violation)
    case 'dropped-neighbor':
      return droppedNeighbor(violation)
    case 'misplaced-write':
      return misplacedWrite(violation.write)
    case 'misplaced-delete':
      return misplacedDelete(violation.deletion)
    case 'failed-request':
      return failedRequest(evidence, violation.request)
    case 'wrong-read':
      return wrongRead(evidence, violation.read)
    case 'hidden-failure':
      return hiddenFailure(evidence, violation)
    case 'guessed-owner':
      return guessedOwner(evidence, violation)
    case 'key-not-at-owner':
      return keyNotAtOwner(violation)
    case 'misdirected-key':
      return misdirectedKey(violation)
    case 'failed-leave':
      return failedLeave(evidence, violation)
    case 'hidden-leave-failure':
      return hiddenLeaveFailure(evidence, violation)
    case 'stale-neighbor':
      return staleNeighbor(violation)
    case 'too-many-copies':
      return tooManyReplicas(evidence, violation)
  }
}
