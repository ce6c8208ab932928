/** `group`: nodes of a lab that keep one log by Raft, and the settings in it. */
import type { Command } from 'commander'
import type { NodeView } from '../../../shared/model'
import { shortId } from '../../../shared/ids'
import type { Order } from '../../../shared/services'
import { MAX_TTL_MS, type RaftAnswer, raftOrder, type RaftOrder } from '../../../shared/services/raft'
import { describeIssue } from '../../../shared/api/contract'
import { membersUp, firstMember } from '../../../shared/services/raft-members'
import { EXIT } from '../../startup/exit-codes'
import { OptionError } from '../../startup/options'
import { parseDuration } from '../address'
import type { LabTarget } from '../target/lab-target'
import { onLab, type TargetFlags, withTarget } from '../target/open'
import { oneLine, remark, printLine, printJson, table } from '../terminal'

type Finish = (code: Promise<number>) => Promise<void>

/** Adds the commands to a parser; `finish` takes the exit code. */
export function addGroupCommands(program: Command, finish: Finish): void {
  const group = program.command('group').description('nodes of a lab that keep one log by Raft (docs/raft.md)')
  withTarget(group.command('form'))
    .description('let three to seven nodes keep one log; the first of them leads it')
    .argument('<nodes...>', 'their ids, as far as they are unambiguous')
    .action(([first = '', ...nodes]: string[], flags: TargetFlags) => finish(form(first, nodes, flags)))
  withTarget(group.command('status'))
    .description('who leads, and how far each member is')
    .action((flags: TargetFlags) => finish(status(flags)))
  withTarget(group.command('get'))
    .description('print a setting; exit code 1 when there is none')
    .argument('<name>', 'such as config/colour; one that ends in a slash means all below it')
    .action((name: string, flags: TargetFlags) => finish(get(name, flags)))
  withTarget(group.command('set'))
    .description('store a setting, or name a service')
    .argument('<name>', 'such as config/colour or service/web')
    .argument('<value>')
    .option('--ttl <time>', 'forget it after this time unless it is set anew, such as 30s')
    .action((name: string, value: string, flags: TargetFlags & { ttl?: string }) => finish(set(name, value, flags)))
}

async function form(first: string, nodes: string[], flags: TargetFlags): Promise<number> {
  const asked = checked({ do: 'form', nodes })
  const answer = await onLab(flags, (lab) => ask(lab, first, asked))
  return told(answer, flags, () => printLine(answer.note))
}

async function status(flags: TargetFlags): Promise<number> {
  const members = await onLab(flags, membersOf)
  if (flags.json === true) printJson(members.map(({ id, services }) => ({ node: id, ...services?.raft })))
  else if (members.length === 0) remark('no node is in a group')
  else {
    const rows = members.map(({ id, services }) => {
      const { role, term, commit, last } = services!.raft!
      return [shortId(id), role, term, commit, last]
    })
    process.stdout.write(table(['node', 'role', 'term', 'committed', 'last entry'], rows))
  }
  return members.length === 0 ? EXIT.failed : EXIT.done
}

async function get(name: string, flags: TargetFlags): Promise<number> {
  const answer = await atMember(flags, { do: 'get', name })
  const isMany = name.endsWith('/')
  for (const one of answer.found)
    if (flags.json !== true) printLine(isMany ? `${one.name} ${oneLine(one.value)}` : one.value)
  if (flags.json === true) printJson(answer.found)
  else if (answer.found.length === 0) remark(`no such setting: ${name}`)
  return answer.found.length === 0 ? EXIT.failed : EXIT.done
}

async function set(name: string, value: string, flags: TargetFlags & { ttl?: string }): Promise<number> {
  const ttl = flags.ttl === undefined ? {} : { ttlMs: parseDuration('--ttl', flags.ttl, MAX_TTL_MS) }
  const answer = await atMember(flags, { do: 'set', name, value, ...ttl })
  return told(answer, flags, () => remark(`entry ${answer.index}`))
}

function told(answer: RaftAnswer, flags: TargetFlags, tell: () => void): number {
  if (flags.json === true) printJson(answer)
  else tell()
  return EXIT.done
}

/** Asks the leader, or else the member that knows most. */
function atMember(flags: TargetFlags, asked: RaftOrder): Promise<RaftAnswer> {
  const order = checked(asked)
  return onLab(flags, async (lab) => {
    const member = firstMember(await membersOf(lab))
    if (member === null) throw new OptionError('no node is in a group: torus-lab group form')
    return ask(lab, member.id, order)
  })
}

async function ask(lab: LabTarget, node: string, order: Order): Promise<RaftAnswer> {
  return (await lab.call('node.order', { node, order })).answer as unknown as RaftAnswer
}

/** Throws OptionError that names what is wrong with it. */
function checked(asked: RaftOrder): Order {
  const parsed = raftOrder.safeParse(asked)
  if (parsed.success) return { raft: parsed.data }
  throw new OptionError(describeIssue('group', parsed.error, asked))
}

const membersOf = async (lab: LabTarget): Promise<NodeView[]> => membersUp((await lab.call('lab.state', {})).nodes)
