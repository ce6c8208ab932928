/** An in-process client of a lab. It validates each request, as the API does for remote clients. */
import { parseRequest, type Accepted, type Caller, type CommandName, type Reply } from '../../shared/api/contract'
import type { LabClient } from '../scenario/lab-driver'

interface Server extends Pick<LabClient, 'subscribe' | 'setTemporaryTimeout' | 'setSlowMessages'> {
  handle<C extends CommandName>(
    command: C,
    request: Accepted<C>,
    caller: Caller,
    meant?: AbortSignal
  ): Promise<Reply<C>>
}

export function labClient(lab: Server): LabClient {
  return {
    call(command, request, meant) {
      const parsed = parseRequest(command, request)
      return parsed.ok ? lab.handle(command, parsed.request, 'program', meant) : Promise.resolve(parsed)
    },
    subscribe: (listener) => lab.subscribe(listener),
    setTemporaryTimeout: (rpcTimeoutMs) => lab.setTemporaryTimeout(rpcTimeoutMs),
    setSlowMessages: (isOn) => lab.setSlowMessages(isOn)
  }
}
