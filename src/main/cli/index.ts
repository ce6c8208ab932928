/** Entry point of the command line without Electron. */
import { startSpareThread } from '../cluster/thread/host-thread'
import { BUNDLE } from '../startup/paths'

const args = process.argv.slice(2)
// Loading the nodes' code takes as long as loading the lab's, so both load at once.
if (args[0] === 'serve' && !args.some((arg) => /^(-h|--help|--version|--program)(=|$)/.test(arg)))
  startSpareThread(BUNDLE.spareHostEntry)

void import('./run').then(({ runCommandLine }) => runCommandLine(args)).then((code) => process.exit(code))
