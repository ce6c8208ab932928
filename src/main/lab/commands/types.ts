/** The shape of the commands: what each accepts and answers, by the contract. */
import type { Accepted, CommandName, Responses } from '../../../shared/api/contract'
import type { LongText, WrittenJson } from '../../../shared/formats/json-parts'

/** What commands answer to doors, which make one of what comes in parts. */
interface Answers extends Omit<Responses, 'record.export' | 'snapshot.read'> {
  'record.export': { name: string; mime: string; text: LongText }
  'snapshot.read': Omit<Responses['snapshot.read'], 'snapshot' | 'state'> & {
    snapshot: WrittenJson
    state: WrittenJson
  }
}

export type CommandTable = {
  [C in CommandName]: (request: Accepted<C>) => Promise<Answers[C]> | Answers[C]
}

/** Some of the table. */
export type Commands<Prefix extends string> = Pick<CommandTable, Extract<CommandName, `${Prefix}.${string}`>>
