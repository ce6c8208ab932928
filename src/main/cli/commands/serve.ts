/** `serve`: runs the lab and serves it to the browser until a signal stops it. */
import { existsSync, statSync } from 'node:fs'
import { version } from '../../../../package.json'
import { createLab } from '../../lab/create-lab'
import type { Lab } from '../../lab/lab'
import type { SharingStatus } from '../../../shared/api/share'
import { MAX_FORK_TOOK_MS } from '../../../shared/ring/limits'
import { threadedReader } from '../../lab/import/reader'
import { apiAnnouncement, type ApiSettings, apiSettings } from '../../startup/api-options'
import { EXIT } from '../../startup/exit-codes'
import { type LabStart, labStart, SERVE_OPTIONS } from '../../startup/lab-options'
import { defineCommand, OptionError, type Values, wholeNumber } from '../../startup/options'
import { nodeProgram } from '../../startup/node-program'
import { BUNDLE } from '../../startup/paths'
import { type ShareStart, shareStart } from '../../startup/share-options'
import type { LabApi } from '../../api/lab-api'
import { startRing } from '../../api/start-ring'
import { labRest } from '../../gateway/rest/lab-rest'
import type { Rest } from '../../gateway/rest/rest'
import { SavedItemFiles } from '../../gateway/saved-items'
import { type Gateway, openGateway } from '../../gateway/server'
import { shareableLab } from '../../gateway/share/shareable-lab'
import { foreign } from '../../host/data/data-folder'
import { foreignFilesIn } from '../../host/data/unlisted-nodes'
import { threadedHost } from '../../cluster/thread/worker-host'
import { openInBrowser } from '../open-browser'
import { settingsFolder } from '../settings-folder'
import { untilStopRequested } from '../stop'
import { printLine, remark } from '../terminal'
import { savedByExport, stopWarning, unsavedRing } from '../unsaved-ring'

export const serveCommand = defineCommand({
  options: SERVE_OPTIONS,
  run(values) {
    if (values.version !== true) return serveLab(serveOptionsOf(values))
    printLine(`torus-lab ${version}`)
    return EXIT.done
  }
})

/** Checks the options of `serve`. Throws OptionError. */
export function serveOptionsOf(values: Values<typeof SERVE_OPTIONS>): ServeOptions {
  return {
    ...labStart(values),
    port: wholeNumber('port', values.port, { least: 0, most: 65_535, fallback: 0 }),
    host: values.host ?? '127.0.0.1',
    api: apiSettings(values),
    share: shareStart(values),
    opens: values['no-open'] !== true
  }
}

export interface ServeOptions extends LabStart {
  readonly port: number
  readonly host: string
  readonly api: ApiSettings
  readonly share?: ShareStart | null
  readonly opens: boolean
  /** Overrides the default settings folder. */
  readonly settingsFolder?: string | undefined
}

/**
 * Serves the lab until a signal stops it, and returns the exit code. If given, `begin` runs instead of starting a ring, before
 * any client is accepted, and returns a message to print.
 */
export async function serveLab(options: ServeOptions, begin?: (lab: Lab) => Promise<string>): Promise<number> {
  if (options.data !== undefined) checkDataFolder(options.data)
  const isAttached = begin !== undefined
  let unsaved = async (): Promise<string | null> => null
  const objection = (): Promise<string | null> => unsaved().then((ring) => ring && stopWarning(ring))
  const stopRequested = untilStopRequested(
    () => (isAttached ? 'the ring keeps running' : 'the nodes did not leave'),
    process.stdin.isTTY && process.stderr.isTTY ? objection : undefined
  ).then(async () => {
    const ring = await unsaved()
    if (ring !== null) remark(`The ring was not saved: its ${ring} are discarded.`)
    return `Stopping: ${isAttached ? 'the lab closes, and the ring keeps running' : 'every node leaves and the lab closes'}.`
  })
  if (isAttached && options.program !== undefined) throw new OptionError('--program does not work with attach')
  const folder = options.settingsFolder ?? settingsFolder()
  const lab = await labOf(options, folder, isAttached)
  unsaved = () => unsavedRing(lab.unsavedWork)
  const { rendererDir } = BUNDLE
  const shareable = savedByExport(
    shareableLab(lab, {
      rendererDir,
      settingsFolder: folder,
      secretFile: options.share?.secretFile,
      onNetwork
    }),
    lab.unsavedWork
  )
  try {
    const begun = await begin?.(lab)
    const shared = options.share ? await startSharing(shareable, options.share) : []
    const { host, api } = options
    const rest = labRest(shareable, { ...api, host, version, onPorts: (ports) => void lab.setHttpPorts(ports) })
    return await openToBrowsers({ lab: shareable, rest, shared, folder }, options, stopRequested, begun)
  } finally {
    await shareable.close()
  }
}

/** Returns the lines that announce the sharing. Throws OptionError. */
async function startSharing(lab: LabApi, { request }: ShareStart): Promise<string[]> {
  const reply = await lab.handle('share.start', request)
  if (!reply.ok) throw new OptionError(`--share: ${reply.error.message}`)
  const links = reply.value.sharing?.links ?? []
  const warning = links[0]?.startsWith('https:') === true ? '' : ' The traffic is not encrypted.'
  const visible = request.showsValues ? 'keys and values' : 'keys but not values'
  return [...links.map((link) => `Viewers: ${link}`), `Viewers can change nothing, and see ${visible}.${warning}`]
}

function onNetwork({ links, network }: Pick<SharingStatus, 'links' | 'network'>): void {
  if (network === 'lost') return printLine('Viewers cannot connect: this computer has left the network of the link.')
  printLine('The network has changed.')
  for (const link of links) printLine(`Viewers: ${link}`)
}

async function labOf(options: ServeOptions, folder: string | undefined, isAttached: boolean): Promise<Lab> {
  const reader = threadedReader(BUNDLE.readerEntry)
  if (options.program !== undefined) {
    const { programLabOf } = await import('../program-lab')
    return programLabOf(options.program, options, reader)
  }
  return createLab({
    connect: threadedHost(BUNDLE.hostEntry),
    threads: options.threads ?? 'auto',
    program: nodeProgram(),
    reader,
    forker: threadedReader(BUNDLE.readerEntry, { mostMs: MAX_FORK_TOOK_MS }),
    protoDir: BUNDLE.protoDir,
    settingsFolder: folder,
    // The usual data folder holds another ring than the attached one.
    onWarning: remark,
    dataDir: options.data ?? (isAttached ? null : undefined),
    passphrase: options.passphrase,
    replicas: options.ring.replicas,
    bits: options.ring.bits,
    torusToken: options.torusToken,
    allowAnyone: options.allowAnyone
  })
}

async function openToBrowsers(
  { lab, rest, shared, folder }: { lab: LabApi; rest: Rest; shared: readonly string[]; folder: string | undefined },
  options: ServeOptions,
  stopRequested: Promise<string>,
  begun?: string
): Promise<number> {
  const { port, host, ring, opens, api } = options
  // The window is always served on 127.0.0.1; any other address serves only the REST API.
  const isOnePort = host === '0.0.0.0' || host === '127.0.0.1'
  const gateway = await openGateway({
    lab,
    rendererDir: BUNDLE.rendererDir,
    port,
    rest,
    savedItems: new SavedItemFiles(folder),
    ...(isOnePort ? { host } : {})
  }).catch((cause: Error) => {
    // An unavailable address is bad input, as it is for `node`.
    throw new OptionError(cause.message)
  })
  if (!isOnePort) await listenToo(rest, gateway)
  const started = begun === undefined ? startRing(lab, ring) : Promise.resolve(begun)
  // A data folder of another width is bad input, which must end the command before it opens a browser.
  if (ring.bits !== undefined)
    await Promise.race([started, stopRequested]).catch(async (cause: unknown) => {
      await gateway.close()
      throw cause
    })
  printLine(`Torus Lab is at ${gateway.newLink()}`)
  const another = process.stdin.isTTY ? '; press Enter for another' : ''
  printLine(`The link works once, for one browser${another}. Ctrl+C stops the lab.`)
  printLine(apiAnnouncement(isOnePort ? '127.0.0.1' : host, gateway.port, api))
  for (const line of shared) printLine(line)
  // Every account can read the browser's command line.
  if (opens) openInBrowser(gateway.newLink({ isExposed: true }))
  const stopListening = onEnter(() => printLine(`Torus Lab is at ${gateway.newLink()}`))
  try {
    const first = await Promise.race([started, stopRequested])
    printLine(first)
    const last = await stopRequested
    if (last !== first) printLine(last)
  } finally {
    stopListening()
    await gateway.close()
  }
  return EXIT.done
}

/** Serves the REST API on its own address, at the window's port. */
async function listenToo(rest: Rest, gateway: Gateway): Promise<void> {
  await rest.listen(gateway.port).catch(async (cause: Error) => {
    await gateway.close()
    throw new OptionError(cause.message)
  })
}

/** Reports a wrong folder before anything starts. */
function checkDataFolder(folder: string): void {
  if (existsSync(folder) && !statSync(folder).isDirectory()) throw new OptionError(`--data is not a folder: ${folder}`)
  const foreignFiles = foreignFilesIn(folder)
  if (foreignFiles.length > 0) throw new OptionError(`--data: ${foreign(folder, foreignFiles)}`)
}

/** Calls `listener` for each line typed at a terminal. Does nothing without a terminal. */
function onEnter(listener: () => void): () => void {
  if (!process.stdin.isTTY) return () => {}
  process.stdin.on('data', listener)
  return () => {
    process.stdin.off('data', listener)
    process.stdin.pause()
  }
}
