/** Entry point of the command line without Electron. */
import { runCommandLine } from './run'

void runCommandLine(process.argv.slice(2)).then((code) => process.exit(code))
