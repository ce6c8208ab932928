import { type Caller, type Reply, isCommand, parseRequest } from '../../shared/api/contract'
import { traitsOf } from '../../shared/api/commands'
import { refused } from '../../shared/api/connection'
import { MAX_QUOTED_CHARS, quoted } from '../../shared/util/text'
import { messageOf } from '../../shared/util/errors'
import type { LabApi } from './lab-api'
import { openingRing } from './opening'

/** Validates and runs one command from any front end. Never throws. */
export async function dispatch(lab: LabApi, command: unknown, request: unknown, caller?: Caller): Promise<Reply> {
  if (!isCommand(command))
    return refused(
      'invalid',
      `unknown command: ${typeof command === 'string' ? command.slice(0, MAX_QUOTED_CHARS) : quoted(command)}`
    )
  const parsed = parseRequest(command, request)
  if (!parsed.ok) return parsed
  const opening = traitsOf(command).afterOpening === true ? openingRing(lab) : null
  if (opening !== null) await opening
  try {
    return await lab.handle(command, parsed.request, caller)
  } catch (cause) {
    return refused('internal', `${command} failed: ${messageOf(cause)}`)
  }
}
