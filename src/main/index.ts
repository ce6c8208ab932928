/** Composition root of the desktop app. */
import { version } from '../../package.json'
import { COMMANDS } from './cli/program'
import { programLabOf } from './cli/program-lab'
import { createLab } from './lab/create-lab'
import type { Lab } from './lab/lab'
import { threadedReader } from './lab/import/reader'
import { shareableLab } from './gateway/share/shareable-lab'
import type { LabStart } from './startup/lab-options'
import { nodeProgram } from './startup/node-program'
import { BUNDLE } from './startup/paths'
import { threadedHost } from './cluster/thread/worker-host'
import { MAX_FORK_TOOK_MS } from '../shared/ring/limits'
import { runProgram } from './desktop/program'
import { stayAwake } from './desktop/stay-awake'

let created: Lab | null = null

function labOf(settingsFolder: string, start: LabStart): Lab {
  const { program, ring, threads, data, passphrase, torusToken, allowAnyone } = start
  const reader = threadedReader(BUNDLE.readerEntry)
  if (program !== undefined) return programLabOf(program, start, reader)
  return createLab({
    connect: threadedHost(BUNDLE.hostEntry),
    threads: threads ?? 'auto',
    program: nodeProgram(),
    reader,
    forker: threadedReader(BUNDLE.readerEntry, { mostMs: MAX_FORK_TOOK_MS }),
    protoDir: BUNDLE.protoDir,
    settingsFolder,
    replicas: ring.replicas,
    bits: ring.bits,
    dataDir: data,
    onWarning: (text) => console.error(text),
    passphrase,
    torusToken,
    allowAnyone
  })
}

runProgram({
  createLab: (settingsFolder, start) => {
    const lab = (created = labOf(settingsFolder, start))
    const sharing = { rendererDir: BUNDLE.rendererDir, settingsFolder, onSharing: stayAwake }
    return { ...shareableLab(lab, sharing), unsavedWork: lab.unsavedWork }
  },
  // Loaded on demand, so that the window opens sooner.
  openApi: async (lab, { port, settings }) => {
    const { labRest } = await import('./gateway/rest/lab-rest')
    const rest = labRest(lab, {
      ...settings,
      host: '127.0.0.1',
      version,
      onPorts: (ports) => void created?.setHttpPorts(ports)
    })
    return { port: await rest.listen(port), close: () => rest.close() }
  },
  commands: COMMANDS,
  // Also loaded on demand.
  runCommand: async (args) => (await import('./cli/run')).runCommandLine(args)
})
