/** The request and response type of each command, derived from the contract. */
import type { Accepted, CommandName, Responses } from '../../../shared/api/contract'
import type { LongText, WrittenJson } from '../../../shared/formats/json-parts'

/** Responses as the commands return them. The API serialises the chunked values as plain ones. */
interface Answers extends Omit<Responses, 'record.export' | 'snapshot.read'> {
  'record.export': Omit<Responses['record.export'], 'text'> & { text: LongText }
  'snapshot.read': Omit<Responses['snapshot.read'], 'snapshot' | 'state'> & {
    snapshot: WrittenJson
    state: WrittenJson
  }
}

export type CommandTable = {
  [C in CommandName]: (request: Accepted<C>) => Promise<Answers[C]> | Answers[C]
}

/** The commands whose names start with `Prefix`. */
export type Commands<Prefix extends string> = Pick<CommandTable, Extract<CommandName, `${Prefix}.${string}`>>
