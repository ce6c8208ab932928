import { join } from 'node:path'
import { type BrowserWindow, app, session } from 'electron'
import { LINK_SCHEME } from '../../shared/limits'
import { messageOf } from '../../shared/util/errors'
import { apiAnnouncement } from '../startup/api-options'
import type { ApiStart, WindowStart } from '../startup/command-line'
import type { LabApi } from '../api/lab-api'
import type { LabStart } from '../startup/lab-options'
import { BUNDLE } from '../startup/paths'
import { startRing } from '../api/start-ring'
import { handleDownloads } from './downloads'
import { packed, unpacked } from './second-instance'
import { serveIpc } from './ipc'
import { lockDownContents, lockDownSession, stayOffline } from './lockdown'
import { type Logger, logLab, openLog } from './log'
import { installMenu } from './menu'
import { OpenedFiles } from './opened-files'
import { prepareProfile } from './profile'
import { declareAppScheme, isOwnPage, serveAppScheme } from './protocol'
import { quitInOrder } from './quit'
import { openWindow, watchWindow } from './window'

/** The lab as the desktop app owns it. */
export interface DesktopLab extends LabApi {
  close(): Promise<void>
}

/** As in electron-builder.config.cjs. */
const APP_ID = 'lab.torus.desktop'

/** The parts that belong to other rooms. */
export interface DesktopParts {
  createLab(settingsFolder: string, asked: LabStart): DesktopLab
  /** Opens the HTTP door of a lab. Rejects with a sentence when the port cannot be had. */
  openApi(lab: LabApi, api: ApiStart): Promise<{ port: number; close(): Promise<void> }>
}

/**
 * Runs the desktop app: the lab and the window start side by side, and end together. Settings lie in the profile.
 * `onShown` is called when the window is there. Throws when the profile cannot be used.
 */
export function runDesktop(start: WindowStart, { createLab, openApi }: DesktopParts, onShown: () => void): void {
  if (start.profile !== null) keepIn(start.profile)
  // Without these folders the lock below is refused as if another lab had it.
  prepareProfile(app.getPath('userData'))
  const { file, link } = start
  if (!app.requestSingleInstanceLock(packed({ file, link }))) {
    process.stdout.write('Torus Lab already runs: its window comes to the front.\n')
    app.exit(0)
    return
  }
  const log = openLog(app.getPath('logs'))
  const { electron, chrome, node } = process.versions
  log.info(`Torus Lab ${app.getVersion()} starts; Electron ${electron}, Chromium ${chrome}, Node ${node}`)
  process.on('uncaughtExceptionMonitor', (error) => log.error(`uncaught: ${error.stack ?? error.message}`))
  // Windows puts a program's windows and its entry in the menu together by this name.
  if (process.platform === 'win32') app.setAppUserModelId(APP_ID)
  const devServer = app.isPackaged ? undefined : process.env['ELECTRON_RENDERER_URL']
  declareAppScheme()
  lockDownContents(devServer)
  stayOffline()
  const lab = createLab(app.getPath('userData'), start)
  const api = start.api === null ? null : openConnection(openApi(lab, start.api), start.api, log)
  quitInOrder(async () => {
    await api?.then((door) => door?.close())
    await lab.close()
  }, log)
  logLab(lab, log)
  const files = new OpenedFiles()
  serveIpc(lab, files, (url) => isOwnPage(url, devServer))
  if (file !== null) void files.open(file)
  if (link !== null) files.follow(link)
  claimLinks()
  startLab(lab, start, log)
  const shown = whenReady(log, devServer, onShown)
  comeForward(shown, files)
}

/** The HTTP door, and a sentence that says where it is; a window without it is better than none. */
function openConnection<T extends { port: number }>(
  opening: Promise<T>,
  { settings }: ApiStart,
  log: Logger
): Promise<T | null> {
  return opening.then(
    (door) => {
      process.stdout.write(`${apiAnnouncement('127.0.0.1', door.port, settings)}\n`)
      log.info(`HTTP door at port ${door.port}`)
      return door
    },
    (cause: unknown) => {
      const sentence = `HTTP door did not open: ${messageOf(cause)}`
      process.stderr.write(`torus-lab: ${sentence}\n`)
      log.error(sentence)
      return null
    }
  )
}

/** Everything that the app keeps lies in this folder. */
function keepIn(folder: string): void {
  app.setPath('userData', folder)
  app.setAppLogsPath(join(folder, 'logs'))
}

function whenReady(log: Logger, devServer: string | undefined, onShown: () => void): Promise<BrowserWindow> {
  return app.whenReady().then(() => {
    lockDownSession(session.defaultSession)
    handleDownloads(session.defaultSession)
    serveAppScheme(BUNDLE.rendererDir)
    installMenu(log)
    const boundsFile = join(app.getPath('userData'), 'window.json')
    const window = openWindow({ preload: BUNDLE.preload, iconFile: BUNDLE.iconFile, devServer, boundsFile })
    watchWindow(window, log)
    window.once('show', () => {
      process.stdout.write('The window is open.\n')
      onShown()
    })
    return window
  })
}

/** Another start, or a file or link that the system wants opened, brings the window to the front. */
function comeForward(shown: Promise<BrowserWindow>, files: OpenedFiles): void {
  const focus = () =>
    void shown.then((window) => {
      if (window.isMinimized()) window.restore()
      window.focus()
    })
  app.on('second-instance', (_event, _argv, _folder, data) => {
    const { file, link } = unpacked(data)
    if (file !== null) void files.open(file)
    if (link !== null) files.follow(link)
    focus()
  })
  // On a Mac neither comes by the command line.
  app.on('open-file', (event, path) => {
    event.preventDefault()
    void files.open(path)
    focus()
  })
  app.on('open-url', (event, link) => {
    event.preventDefault()
    files.follow(link)
    focus()
  })
}

/** Links of ours lead here. On Linux the entry in the menu says so, and the choice among several is the person's. */
function claimLinks(): void {
  const scheme = LINK_SCHEME.slice(0, -1)
  if (app.isPackaged && process.platform !== 'linux' && !app.isDefaultProtocolClient(scheme))
    app.setAsDefaultProtocolClient(scheme)
}

function startLab(lab: LabApi, { ring }: WindowStart, log: Logger): void {
  startRing(lab, ring).then(
    (sentence) => {
      process.stdout.write(`${sentence}\n`)
      log.info(sentence)
    },
    (cause: unknown) => {
      process.stderr.write(`torus-lab: ring did not start: ${String(cause)}\n`)
      log.error(`ring did not start: ${String(cause)}`)
    }
  )
}
