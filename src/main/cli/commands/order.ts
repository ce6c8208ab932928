/** `order`: asks nodes of a lab for something that a protocol beside the ring does. */
import type { Command } from 'commander'
import { type Order, orderSchema, SERVICES } from '../../../shared/services'
import { describeIssue } from '../../../shared/api/contract'
import { EXIT } from '../../startup/exit-codes'
import { OptionError } from '../../startup/options'
import { onLab, type TargetFlags, withTarget } from '../target/open'
import { printLine, printJson } from '../terminal'

type Finish = (code: Promise<number>) => Promise<void>

/** Adds the command to a parser; `finish` takes the exit code. */
export function addOrderCommand(program: Command, finish: Finish): void {
  withTarget(program.command('order'))
    .description('ask a node of a lab for something that runs beside the ring, such as `time follow 12da`')
    .argument('<node>', 'its id, as far as it is unambiguous')
    .argument('<service>', SERVICES.join(', '))
    .argument('<what>', 'what it is to do (docs/clocks.md)')
    .argument('[with...]', 'nodes, and further fields as name=value')
    .action((node: string, service: string, what: string, more: string[], flags: TargetFlags) =>
      finish(order(node, orderOf(service, what, more), flags))
    )
}

/** Throws OptionError that names what no service knows. */
export function orderOf(service: string, what: string, more: readonly string[]): Order {
  const fields = more.filter((one) => one.includes('=')).map((one) => one.split(/=(.*)/s).slice(0, 2))
  const nodes = more.filter((one) => !one.includes('='))
  const given = { do: what, ...Object.fromEntries(fields), ...(nodes.length === 0 ? {} : { nodes }) }
  if (!SERVICES.some((one) => one === service))
    throw new OptionError(`unknown service: ${service} (${SERVICES.join(', ')})`)
  const parsed = orderSchema.safeParse({ [service]: given })
  if (parsed.success) return parsed.data
  throw new OptionError(describeIssue(`order to ${service}`, parsed.error, { [service]: given }))
}

async function order(node: string, asked: Order, flags: TargetFlags): Promise<number> {
  const { node: view, answer } = await onLab(flags, (lab) => lab.call('node.order', { node, order: asked }))
  if (flags.json === true) printJson({ node: view.id, answer, services: view.services ?? {} })
  else for (const [name, value] of Object.entries(answer)) printLine(`${name} ${JSON.stringify(value)}`)
  return EXIT.done
}
