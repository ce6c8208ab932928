/** `order`: sends a command to a service (clocks, Raft, Kademlia) on a lab node. */
import { type Order, orderSchema, SERVICES } from '../../../shared/services'
import { describeIssue } from '../../../shared/api/contract'
import { EXIT } from '../../startup/exit-codes'
import { defineCommand, OptionError } from '../../startup/options'
import { onLab, TARGET_OPTIONS, type TargetFlags } from '../target/open'
import { printLine, printJson } from '../terminal'

export const orderCommand = defineCommand({
  arguments: {
    '<NODE>': 'a node id, or a unique prefix of it',
    '<SERVICE>': SERVICES.join(', '),
    '<WHAT>': 'the command (docs/clocks.md)',
    '[WITH...]': 'nodes, and other fields as name=value'
  },
  options: TARGET_OPTIONS,
  run: (flags, node, service, what, ...more) => send(node, orderOf(service, what, more), flags)
})

/** Builds and validates the command. Throws OptionError. */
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

async function send(node: string, order: Order, flags: TargetFlags): Promise<number> {
  const { node: view, answer } = await onLab(flags, (lab) => lab.call('node.order', { node, order }))
  if (flags.json === true) printJson({ node: view.id, answer, services: view.services ?? {} })
  else for (const [name, value] of Object.entries(answer)) printLine(`${name} ${JSON.stringify(value)}`)
  return EXIT.done
}
