/** Serves every command of the contract as `POST /api/lab/{command}`. */
import { z } from 'zod'
import { commandsWhere } from '../../../shared/api/commands'
import { isCommand } from '../../../shared/api/contract'
import { MAX_FRAME_BYTES } from '../../../shared/api/connection'
import { quoted } from '../../../shared/util/text'
import { dispatch } from '../../api/dispatch'
import type { LabApi } from '../../api/lab-api'
import { commandError, refuse } from './errors'
import type { Route } from './route'
import { noQuery } from './schemas'

const WITH_FILES = commandsWhere(({ takesFile }) => takesFile)
const DURING_START = commandsWhere(({ duringStart }) => duringStart)
const MAX_REQUEST_BYTES = 4 * 1024 * 1024

/** The single route for all commands. */
export function labRoutes(lab: LabApi): Route[] {
  return [
    {
      method: 'POST',
      path: '/api/lab/{command}',
      need: 'token',
      needsRing: (command) => !DURING_START.has(command),
      summary: 'Runs a command of the lab',
      query: noQuery,
      body: { limitBytes: (command) => (WITH_FILES.has(command) ? MAX_FRAME_BYTES : MAX_REQUEST_BYTES) },
      answer: z.unknown(),
      async run({ parameter, body }) {
        if (!isCommand(parameter)) throw refuse.notFound(`unknown command: ${quoted(parameter)}`)
        const reply = await dispatch(lab, parameter, body, 'program')
        if (!reply.ok) throw commandError(reply.error)
        return reply.value
      }
    }
  ]
}
