/** Explains an answer that hid a failed call. */
import { quoted } from '../../../shared/util/text'
import { type Evidence, hasFailed } from '../judge/evidence'
import { answerOf, stepsOf } from '../judge/requests'
import type { ViolationOf } from '../judge/violation'
import { ERROR_CODES, isReply } from '../protocol'
import { fate, type Finding } from './finding'
import { code } from './words'

export function hiddenFailure(evidence: Evidence, { request, failed }: ViolationOf<'hidden-failure'>): Finding {
  const { type, key, id, owner, call } = request
  const { src, dest, body } = failed.message
  const origin = call.message.dest
  const outcome =
    type === 'lookup'
      ? `${origin} named ${String(answerOf(request))} as the owner of ${id}, but the owner is ${owner}`
      : type === 'read'
        ? `${origin} answered that ${quoted(key)} is absent, although its owner, ${owner}, had stored it`
        : `${origin} acknowledged the write of ${quoted(key)}, which never reached its owner, ${owner}`
  const afterFailure = stepsOf(request).filter(
    (one) => isReply(one.received) && one.call !== null && hasFailed(one.call)
  )
  const step = afterFailure.find(({ sent }) =>
    sent.some((one) => isReply(one) && (one.body.type !== 'error' || one.body['code'] === ERROR_CODES.absent))
  )
  return {
    rule: 'hidden-failure',
    text: `${src} sent ${code(body.type)} to ${dest}, which ${fate(evidence, dest)}. After that call failed, ${outcome}.`,
    hint: 'When a call fails, try another node or reply with an error. Do not guess the answer, and use code 20 only if the owner lacks the key.',
    step: step ?? afterFailure[0],
    nodes: [...new Set([step?.node ?? origin, owner, dest])]
  }
}
