/** Composition root of the desktop app. */
import { version } from '../../package.json'
import { COMMANDS } from './cli/command-names'
import { createLab } from './lab/create-lab'
import type { Lab } from './lab/lab'
import { threadedReader } from './lab/import/reader'
import { nodeProgram } from './startup/node-program'
import { BUNDLE } from './startup/paths'
import { threadedHost } from './host/thread/worker-host'
import { MAX_FORK_TOOK_MS } from '../shared/limits'
import { runProgram } from './desktop/program'

let made: Lab | null = null

runProgram({
  createLab: (settingsFolder, { ring, threads, data, passphrase, torusToken }) =>
    (made = createLab({
      connect: threadedHost(BUNDLE.hostEntry),
      threads: threads ?? 'auto',
      program: nodeProgram(),
      reader: threadedReader(BUNDLE.readerEntry),
      forker: threadedReader(BUNDLE.readerEntry, { mostMs: MAX_FORK_TOOK_MS }),
      protoDir: BUNDLE.protoDir,
      settingsFolder,
      replicas: ring.replicas,
      dataDir: data,
      passphrase,
      torusToken
    })),
  // Loaded only when asked for: the window starts sooner without.
  openApi: async (lab, { port, settings }) => {
    const { labRest } = await import('./gateway/rest/lab-rest')
    const rest = labRest(lab, {
      ...settings,
      host: '127.0.0.1',
      version,
      onPorts: (ports) => void made?.setHttpPorts(ports)
    })
    return { port: await rest.listen(port), close: () => rest.close() }
  },
  commands: () => COMMANDS,
  // The same.
  runCommand: async (args) => (await import('./cli/run')).runCommandLine(args)
})
