import { existsSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'
import { version } from '../../../../package.json'
import { createLab } from '../../lab/create-lab'
import type { Lab } from '../../lab/lab'
import { MAX_FORK_TOOK_MS } from '../../../shared/limits'
import { threadedReader } from '../../lab/import/reader'
import { apiAnnouncement, type ApiSettings, apiSettings } from '../../startup/api-options'
import { EXIT } from '../../startup/exit-codes'
import { type LabStart, labStart, SERVE_OPTIONS } from '../../startup/lab-options'
import { OptionError, parseOptions, usageOf, type Values, wholeNumber } from '../../startup/options'
import { nodeProgram } from '../../startup/node-program'
import { BUNDLE } from '../../startup/paths'
import { startRing } from '../../api/start-ring'
import { labRest } from '../../gateway/rest/lab-rest'
import type { Rest } from '../../gateway/rest/rest'
import { type Gateway, openGateway } from '../../gateway/server'
import { foreign } from '../../host/data/data-folder'
import { foreignFilesIn } from '../../host/data/unlisted-nodes'
import { threadedHost } from '../../host/thread/worker-host'
import { openInBrowser } from '../open-browser'
import { untilStopRequested } from '../stop'
import { printLine } from '../terminal'

export const USAGE = `usage: torus-lab serve [options]

${usageOf(SERVE_OPTIONS)}
`

/** `serve`: the lab behind the browser's door, until a signal ends it. Returns the exit code. Throws OptionError. */
export async function run(args: string[]): Promise<number> {
  const values = parseOptions(args, SERVE_OPTIONS)
  if (values.version !== true) return serveLab(serveOptionsOf(values))
  printLine(`torus-lab ${version}`)
  return EXIT.done
}

/** What the options of `serve` ask for. Throws OptionError. */
export function serveOptionsOf(values: Values<typeof SERVE_OPTIONS>): ServeOptions {
  return {
    ...labStart(values),
    port: wholeNumber('port', values.port, { least: 0, most: 65_535, fallback: 0 }),
    host: values.host ?? '127.0.0.1',
    api: apiSettings(values),
    opens: values['no-open'] !== true
  }
}

/** A lab for the browser, as a command line asks for it. */
export interface ServeOptions extends LabStart {
  readonly port: number
  readonly host: string
  readonly api: ApiSettings
  readonly opens: boolean
  /** Where its settings lie, if not where those of `serve` do. */
  readonly settingsFolder?: string | undefined
}

/**
 * Serves it until a signal ends it, and returns the exit code. `begin` takes the place of the ring that the options name; it is
 * done before anybody is let in, and says what came of it.
 */
export async function serveLab(options: ServeOptions, begin?: (lab: Lab) => Promise<string>): Promise<number> {
  if (options.data !== undefined) checkPlace(options.data)
  const isAttached = begin !== undefined
  const asked = untilStopRequested(() => (isAttached ? 'the ring goes on' : 'the nodes did not leave')).then(
    () => `Stopping: ${isAttached ? 'the lab closes, and the ring goes on' : 'every node leaves and the lab closes'}.`
  )
  const lab = createLab({
    connect: threadedHost(BUNDLE.hostEntry),
    threads: options.threads ?? 'auto',
    program: nodeProgram(),
    reader: threadedReader(BUNDLE.readerEntry),
    forker: threadedReader(BUNDLE.readerEntry, { mostMs: MAX_FORK_TOOK_MS }),
    protoDir: BUNDLE.protoDir,
    settingsFolder: options.settingsFolder ?? settingsFolder(),
    dataDir: options.data,
    passphrase: options.passphrase,
    replicas: options.ring.replicas,
    torusToken: options.torusToken
  })
  try {
    const begun = await begin?.(lab)
    return await openToBrowsers(lab, options, asked, begun)
  } finally {
    await lab.close()
  }
}

async function openToBrowsers(
  lab: Lab,
  options: ServeOptions,
  asked: Promise<string>,
  begun?: string
): Promise<number> {
  const { port, host, ring, opens, api } = options
  const rest = labRest(lab, { ...api, host, version, onPorts: (ports) => void lab.setHttpPorts(ports) })
  // The window is at 127.0.0.1 whatever the host: an address of another kind is for programs.
  const isOfBoth = host === '0.0.0.0' || host === '127.0.0.1'
  const gateway = await openGateway({
    lab,
    rendererDir: BUNDLE.rendererDir,
    port,
    rest,
    ...(isOfBoth ? { host } : {})
  }).catch((cause: Error) => {
    // As for a node: the command line names an address that is not to be had.
    throw new OptionError(cause.message)
  })
  if (!isOfBoth) await listenToo(rest, gateway)
  const started = begun === undefined ? startRing(lab, ring) : Promise.resolve(begun)
  const link = gateway.newLink()
  printLine(`Torus Lab is at ${link}`)
  const another = process.stdin.isTTY ? '; press Enter for another' : ''
  printLine(`The link lets one browser in, once${another}. Ctrl+C stops the lab.`)
  printLine(apiAnnouncement(isOfBoth ? '127.0.0.1' : host, gateway.port, api))
  if (opens) openInBrowser(link)
  const stopListening = onEnter(() => printLine(`Torus Lab is at ${gateway.newLink()}`))
  try {
    const first = await Promise.race([started, asked])
    printLine(first)
    const last = await asked
    if (last !== first) printLine(last)
  } finally {
    stopListening()
    await gateway.close()
  }
  return EXIT.done
}

/** Programs come in by another address than the window, at the same port. */
async function listenToo(rest: Rest, gateway: Gateway): Promise<void> {
  await rest.listen(gateway.port).catch(async (cause: Error) => {
    await gateway.close()
    throw new OptionError(cause.message)
  })
}

/** Whoever names the wrong folder hears of it before anything starts. */
function checkPlace(folder: string): void {
  if (existsSync(folder) && !statSync(folder).isDirectory()) throw new OptionError(`--data is no folder: ${folder}`)
  const strangers = foreignFilesIn(folder)
  if (strangers.length > 0) throw new OptionError(`--data: ${foreign(folder, strangers)}`)
}

/** Where a lab without Electron keeps its settings: by the XDG rules, on every system. */
function settingsFolder(): string {
  const { XDG_CONFIG_HOME } = process.env
  const base =
    XDG_CONFIG_HOME !== undefined && isAbsolute(XDG_CONFIG_HOME) ? XDG_CONFIG_HOME : join(homedir(), '.config')
  return join(base, 'torus-lab')
}

/** Calls `listener` for each line typed at a terminal; elsewhere nobody types. */
function onEnter(listener: () => void): () => void {
  if (!process.stdin.isTTY) return () => {}
  process.stdin.on('data', listener)
  return () => {
    process.stdin.off('data', listener)
    process.stdin.pause()
  }
}
