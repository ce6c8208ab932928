/** All commands of `torus-lab`, as one tree that help and completion are made of. */
import type { Command } from 'commander'
import { EXIT } from '../startup/exit-codes'
import { WINDOW_OPTIONS } from '../startup/lab-options'
import { usageOf as explain } from '../startup/options'
import { print } from '../startup/pipes'
import { addCertCommand } from './commands/cert'
import { addCheckNodeCommand } from './verify/check-node'
import { addCompletionCommand } from './commands/completion'
import { parser, refuseTwice } from './command'
import { addImportCommand } from './commands/import'
import { addKeyCommands } from './commands/keys'
import { addNodeCommand } from './node/node'
import { addNodeRingCommand } from './node/ring'
import { addRingCommands } from './commands/ring'
import { addGroupCommands } from './commands/group'
import { addOrderCommand } from './commands/order'
import { addTokenCommand } from './commands/token'

type Finish = (code: Promise<number>) => Promise<void>

/** A command that reads its arguments by a table of its own. It is loaded when it runs: the others start sooner without. */
interface OwnReader {
  readonly name: string
  readonly description: string
  readonly load: () => Promise<{ readonly USAGE: string; run(args: string[]): Promise<number> }>
}

const OWN_READERS: readonly OwnReader[] = [
  { name: 'serve', description: 'start the lab and open it in the browser', load: () => import('./commands/serve') },
  {
    name: 'attach',
    description: 'show the ring of other processes, found from one of its nodes, in the browser',
    load: () => import('./commands/attach')
  },
  {
    name: 'sim',
    description: 'run rings under faults over simulated time and network',
    load: () => import('./verify/sim')
  },
  { name: 'verify', description: 'check the ring protocol exhaustively', load: () => import('./verify/verify') },
  {
    name: 'torture',
    description: 'kill, hang and cut off real nodes while clients read and write',
    load: () => import('./verify/torture')
  },
  {
    name: 'machines',
    description: 'kill, cut off and restart hosts of a ring in network namespaces while clients write',
    load: () => import('./verify/machines')
  },
  {
    name: 'scenario',
    description: 'play scenario files on real nodes or in the simulator',
    load: () => import('./commands/scenario')
  },
  {
    name: 'check',
    description: 'play one scenario file and say whether its expectations were met',
    load: () => import('./commands/check')
  },
  { name: 'paper', description: 'reproduce the figures of the Chord papers', load: () => import('./verify/paper') }
]

const REST = `
without a command the lab opens in its window, or where there is no Electron in the browser:
${explain(WINDOW_OPTIONS)}

exit codes: 0 done · 1 the answer is no, or the ring did not answer · 2 bad input, named in one sentence
            sim and verify: 1 safety broken · 3 liveness broken · 4 crash; docs/command-line.md has all
`

/** The tree; `finish` is given the exit code of the command that runs. */
export function buildProgram(finish: Finish): Command {
  const program = parser('torus-lab')
    .description('a laboratory for Chord rings; most commands work on any node of a ring, or on a lab')
    .usage('[options] [FILE] | torus-lab COMMAND [options]')
    .enablePositionalOptions()
    .addHelpText('after', REST)
  addOwnReader(program, finish, OWN_READERS[0] as OwnReader)
  addNodeCommand(program, finish)
  addNodeRingCommand(program, finish)
  addTokenCommand(program, finish)
  addCertCommand(program, finish)
  addKeyCommands(program, finish)
  addImportCommand(program, finish)
  addOrderCommand(program, finish)
  addGroupCommands(program, finish)
  addRingCommands(program, finish)
  addCheckNodeCommand(program, finish)
  for (const one of OWN_READERS.slice(1)) addOwnReader(program, finish, one)
  addCompletionCommand(program, usageOf, finish)
  refuseTwice(program)
  return program
}

/** The text that a command prints for --help, where it reads its arguments itself; null for all others. */
async function usageOf(name: string): Promise<string | null> {
  const reader = OWN_READERS.find((one) => one.name === name)
  return reader === undefined ? null : (await reader.load()).USAGE
}

function addOwnReader(program: Command, finish: Finish, { name, description, load }: OwnReader): void {
  const start = async (args: string[]): Promise<number> => {
    const { USAGE, run } = await load()
    if (!args.includes('--help') && !args.includes('-h')) return run(args)
    print(USAGE)
    return EXIT.done
  }
  program
    .command(name)
    .description(description)
    .usage('[options]')
    .helpOption(false)
    .allowUnknownOption()
    .passThroughOptions()
    .argument('[args...]')
    .action((args: string[]) => finish(start(args)))
}
