import { type Session, type WebContents, app, session as sessions } from 'electron'
import { EDITOR_PATH } from '../../shared/programs/editor-page'
import { APP_ORIGIN, EDITOR_URL, isEditorPage, isOwnPage } from './protocol'

/** The only permission that a page gets: writing to the clipboard after a click, for the copy buttons. */
const ALLOWED_PERMISSIONS = new Set(['clipboard-sanitized-write'])

/**
 * Blocks navigation, new windows and embedded pages. A request for the editor's page calls `openEditor`. Must run before
 * the first window opens.
 */
export function lockDownContents(devServer: string | undefined, openEditor: () => void): void {
  app.on('web-contents-created', (_event, contents: WebContents) => {
    const isLab = contents.session === sessions.defaultSession
    const isHome = (url: string): boolean => (isLab ? isOwnPage(url, devServer) : isEditorPage(url))
    contents.on('will-navigate', (event, url) => {
      // Allow only a reload of our own page.
      if (!isHome(url)) event.preventDefault()
    })
    // URLs that load nothing, such as about:blank, raise no will-navigate event. preload/keep-page.ts blocks them; if a
    // page gets past that, load the app again.
    contents.on('did-navigate', (_navigated, url) => {
      const isDevTools = contents.getType() === 'remote' && url.startsWith('devtools://')
      if (!isHome(url) && !isDevTools) void contents.loadURL(isLab ? (devServer ?? `${APP_ORIGIN}/`) : EDITOR_URL)
    })
    contents.on('will-redirect', (event) => event.preventDefault())
    contents.on('will-attach-webview', (event) => event.preventDefault())
    contents.setWindowOpenHandler(({ url }) => {
      if (isLab && isOwnPage(url, devServer) && new URL(url).pathname === EDITOR_PATH) setImmediate(openEditor)
      return { action: 'deny' }
    })
  })
}

/**
 * Stops every part of Chromium from resolving any host but this computer. Must run before Electron is ready. Nodes are
 * not affected, because they use Node's network stack.
 */
export function stayOffline(): void {
  app.commandLine.appendSwitch('host-resolver-rules', 'MAP * ~NOTFOUND , EXCLUDE 127.0.0.1 , EXCLUDE localhost')
  app.commandLine.appendSwitch('disable-background-networking')
  app.commandLine.appendSwitch('disable-component-update')
  app.commandLine.appendSwitch('disable-domain-reliability')
}

/** Denies a session's permissions, devices included, and keeps it from fetching dictionaries. */
export function lockDownSession(session: Session): void {
  session.setSpellCheckerLanguages([])
  session.setSpellCheckerEnabled(false)
  session.setPermissionRequestHandler((_contents, permission, decide) => decide(ALLOWED_PERMISSIONS.has(permission)))
  session.setPermissionCheckHandler((_contents, permission) => ALLOWED_PERMISSIONS.has(permission))
  session.setDevicePermissionHandler(() => false)
}
