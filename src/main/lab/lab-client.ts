/** A lab as a scenario's stage sees it: by the contract, each request validated as at a door. */
import { parseRequest } from '../../shared/api/contract'
import type { LabClient } from '../scenario/lab-driver'
import type { Lab } from './lab'

export function labClient(lab: Pick<Lab, 'handle' | 'subscribe'>): LabClient {
  return {
    call(command, request) {
      const parsed = parseRequest(command, request)
      return parsed.ok ? lab.handle(command, parsed.request) : Promise.resolve(parsed)
    },
    subscribe: (listener) => lab.subscribe(listener)
  }
}
