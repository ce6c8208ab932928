import { app, protocol, type Session } from 'electron'
import { EDITOR_PATH } from '../../shared/programs/editor-page'
import { editorHeaders, readAsset, securityHeaders } from '../api/assets'

export const SCHEME = 'app'
/** The window's own origin. */
export const APP_ORIGIN = `${SCHEME}://lab`
/** The editor's page. It is not the window's own, so the lab does not answer it. */
export const EDITOR_URL = `${SCHEME}://editor/`

/** Must run before Electron is ready. */
export function declareAppScheme(): void {
  // The code cache is in the profile, and the packaged page must load no code from outside the app's archive.
  const codeCache = !app.isPackaged
  protocol.registerSchemesAsPrivileged([
    { scheme: SCHEME, privileges: { standard: true, secure: true, supportFetchAPI: true, codeCache } }
  ])
}

/** Serves the built renderer under `app://lab/`, with its content security policy. */
export function serveAppScheme(rendererDir: string): void {
  protocol.handle(SCHEME, async (request) => {
    const url = new URL(request.url)
    const asset = url.host === 'lab' && request.method === 'GET' ? await readAsset(rendererDir, url.pathname) : null
    if (asset === null) return new Response('not found', { status: 404, headers: securityHeaders() })
    return new Response(new Uint8Array(asset.body), { headers: { ...securityHeaders(), 'content-type': asset.type } })
  })
}

/** Serves the editor's page in its session, and refuses every other request. */
export function serveEditorPage(session: Session, rendererDir: string): void {
  session.webRequest.onBeforeRequest(({ url }, decide) =>
    decide({ cancel: !isEditorPage(url) && !/^(blob|data|devtools):/.test(url) })
  )
  session.protocol.handle(SCHEME, async () => {
    const asset = await readAsset(rendererDir, EDITOR_PATH)
    if (asset === null) return new Response('not found', { status: 404 })
    return new Response(new Uint8Array(asset.body), { headers: { ...editorHeaders(), 'content-type': asset.type } })
  })
}

export const isEditorPage = (url: string): boolean => url.split('#')[0] === EDITOR_URL

/** Whether a URL belongs to the app's origin or, under `npm run dev`, to the development server. */
export function isOwnPage(url: string, devServer: string | undefined): boolean {
  const origin = originOf(url)
  return origin === APP_ORIGIN || (devServer !== undefined && origin === originOf(devServer))
}

function originOf(url: string): string | null {
  try {
    const { protocol: scheme, host } = new URL(url)
    return `${scheme}//${host}`
  } catch {
    return null
  }
}
