/** Puts a violation into words. Nothing here decides whether a run fails. */
import type { ClientRequest, Evidence } from '../judge/evidence'
import { judgeRead } from '../judge/keys'
import type { Violation, ViolationOf } from '../judge/violation'
import { hiddenFailure } from './answers'
import { tooManyCopies, tooManyKeys } from './copies'
import { wrongFinger } from './fingers'
import { failedRequest, misdirectedKey, misplacedWrite, missingKeys, wrongRead } from './keys'
import { failedLeave, keysLeftBehind, staleNeighbor } from './leave'
import { isWrongLookup, tooManyHops, wrongLookup } from './lookups'
import { wrongPointer } from './pointers'
import { droppedNeighbor, emptyList, processFault } from './steps'
import type { Finding } from './finding'

/** `isRightAlone`: the first wrong lookup succeeded when it was repeated with no others in progress. */
export function explain(evidence: Evidence, violation: Violation, isRightAlone = false): Finding {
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
    case 'wrong-read':
      return wrongRead(evidence, violation.read)
    case 'hidden-failure':
      return hiddenFailure(evidence, violation)
    case 'missing-keys':
      return missingKeys(evidence, violation)
    case 'misdirected-key':
      return misdirectedKey(violation)
    case 'failed-leave':
      return failedLeave(evidence, violation)
    case 'stale-neighbor':
      return staleNeighbor(violation)
    case 'keys-left-behind':
      return keysLeftBehind(evidence, violation)
    case 'too-many-copies':
      return tooManyCopies(evidence, violation)
    case 'too-many-keys':
      return tooManyKeys(evidence, violation)
  }
}

/** The last attempt at each lookup. */
export const latestLookups = (requests: readonly ClientRequest[]): ClientRequest[] => [
  ...new Map(
    requests.filter(({ type }) => type === 'lookup').map((one) => [`${one.call.message.dest}${one.id}`, one])
  ).values()
]

/** Looks for the cause, from the ring's pointers to single requests. */
function unmetExpectation(evidence: Evidence, violation: ViolationOf<'expectation'>, isRightAlone: boolean): Finding {
  const { expect, message, requests } = violation
  const mayFail = expect.writes === 'not-lost' || (expect.load !== undefined && expect.load.failedAtMost === undefined)
  const lookups = latestLookups(requests)
  // An earlier load may still be running, so wrong lookups take precedence over reads and writes.
  const ofKeys = lookups.some(isWrongLookup) ? [] : requests.filter(({ type }) => type !== 'lookup')
  // An expectation is retried until its deadline, and only the last attempt at each key counts. A load is not retried.
  const counted = expect.load === undefined ? [...new Map(ofKeys.map((one) => [one.key, one])).values()] : ofKeys
  const first = (find: (request: ClientRequest) => Finding | null): Finding | null =>
    counted.reduce<Finding | null>((found, request) => found ?? find(request), null)
  const failed = (request: ClientRequest): Finding | null => failedRequest(evidence, request)
  return (
    (mayFail ? null : wrongPointer(evidence)) ??
    (expect.fingers === undefined ? null : wrongFinger(evidence)) ??
    first((one) => (judgeRead(evidence, one) !== null ? wrongRead(evidence, one) : mayFail ? null : failed(one))) ??
    wrongLookup(evidence, lookups, isRightAlone) ??
    tooManyHops(evidence, lookups, expect.lookups?.hopsAtMost ?? Infinity) ??
    (expect.load === undefined ? first(failed) : null) ?? {
      rule: 'expectation',
      text: `An expectation was not met: ${message}.`,
      hint: 'Open the recording, and follow the requests that the expectation is about.',
      step: undefined,
      nodes: []
    }
  )
}
