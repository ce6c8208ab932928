import { type IncomingMessage, STATUS_CODES, type ServerResponse } from 'node:http'
import { escape } from 'html-escaper'
import { secretFragment } from '../../shared/api/connection'
import { SAVED_ITEMS_PATH } from '../../shared/api/saved-items'
import { EDITOR_PATH } from '../../shared/programs/editor-page'
import { isFields } from '../../shared/util/fields'
import { readAsset, securityHeaders } from '../api/assets'
import { callerOf } from '../util/socket-accounts'
import { EDITOR_PAGE, type EditorPage } from './editor-page'
import {
  type HttpRefusal,
  NO_SESSION,
  badTarget,
  checkAddress,
  checkSecret,
  cookieName,
  echo,
  ownHosts,
  sessionsOf,
  targetOf
} from './guard'
import { readJson, send } from './rest/body'
import { MAX_ITEM_BYTES, type SavedItemFiles } from './saved-items'
import type { Sessions } from './sessions'

export interface PagesOptions {
  port: number
  rendererDir: string
  sessions: Sessions
  editor: EditorPage
  savedItems?: SavedItemFiles | undefined
}

/**
 * Answers one HTTP request: exchanges a link's token for a cookie, and serves the renderer and its saved items to clients
 * with a session.
 */
export async function servePage(
  request: IncomingMessage,
  response: ServerResponse,
  { port, rendererDir, sessions, editor, savedItems }: PagesOptions
): Promise<void> {
  const headers = { ...securityHeaders(ownHosts(port).map((host) => `ws://${host}`)), 'cache-control': 'no-store' }
  const refuse = (refusal: HttpRefusal) => sendRefusal(request, response, refusal, headers)
  if (request.method === 'POST' && request.url === SAVED_ITEMS_PATH && savedItems !== undefined) {
    const denial = checkAddress(request, port) ?? checkSecret(request, port, sessions)
    if (denial !== null) return refuse(denial)
    const changes = await readJson(request, MAX_ITEM_BYTES).catch(() => null)
    if (!isFields(changes))
      return refuse({ status: 400, message: `body is not a JSON object of up to ${MAX_ITEM_BYTES} bytes` })
    const reply = JSON.stringify(await savedItems.exchange(changes))
    return send(request, response, 200, { ...headers, 'content-type': 'application/json; charset=utf-8' }, reply)
  }
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return refuse({ status: 405, message: `method not allowed: ${request.method}` })
  const refusal = checkAddress(request, port)
  if (refusal !== null) return refuse(refusal)

  const target = targetOf(request)
  if (target === null) return refuse(badTarget(request))
  const isOpen = sessionsOf(request, port).some((session) => sessions.isOpen(session))
  if (target.path === EDITOR_PAGE) return editor.serve(request, response)
  const token = target.query.get('token')
  if (token !== null) {
    if (sessions.isExposed(token) && (await callerOf(request.socket)) !== 'trusted') return refuse(OTHER_ACCOUNT)
    const result = sessions.redeem(token)
    // A browser that already has a session may reload the link that it used.
    if (!result.ok && !isOpen) return refuse(badToken(result.reason))
    if (result.ok)
      response.setHeader('set-cookie', `${cookieName(port)}=${result.session}; HttpOnly; SameSite=Strict; Path=/`)
    // Only the page sees the fragment; browsers never send it to a server.
    response.writeHead(303, { ...headers, location: result.ok ? `/${secretFragment(result.secret)}` : '/' }).end()
    return
  }
  if (!isOpen) return refuse(NO_SESSION)
  if (target.path === EDITOR_PATH)
    return void response.writeHead(303, { ...headers, location: await editor.addressFor(request) }).end()
  if (target.path === '/session') {
    const unknown = checkSecret(request, port, sessions)
    if (unknown !== null) return refuse(unknown)
    response.writeHead(204, headers).end()
    return
  }
  const asset = await readAsset(rendererDir, target.path)
  if (asset === null) return refuse({ status: 404, message: `no such page: ${echo(target.path)}` })
  response.writeHead(200, { ...headers, 'content-type': asset.type, 'content-length': asset.body.length })
  response.end(request.method === 'HEAD' ? undefined : asset.body)
}

const OTHER_ACCOUNT: HttpRefusal = {
  status: 403,
  message: 'link is only for the account that runs the lab; open the link that the terminal shows'
}

function badToken(reason: 'unknown' | 'used'): HttpRefusal {
  const what = reason === 'used' ? 'token already used: each link works once' : 'wrong token'
  return { status: 401, message: `${what}; get a new link from the terminal` }
}

/** Answers with the refusal: as a page for a browser, and otherwise as JSON. */
export function sendRefusal(
  request: IncomingMessage,
  response: ServerResponse,
  { status, message }: HttpRefusal,
  headers: Record<string, string>
): void {
  const wantsPage = request.headers.accept?.includes('text/html') ?? false
  const body = wantsPage ? refusalPage(status, message) : `${JSON.stringify({ error: { status, message } })}\n`
  const type = wantsPage ? 'text/html; charset=utf-8' : 'application/json; charset=utf-8'
  response.writeHead(status, { ...headers, 'content-type': type }).end(body)
}

function refusalPage(status: number, message: string): string {
  const title = `${status} ${STATUS_CODES[status] ?? ''}`
  return `<!doctype html>
<html lang="en">
<head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><meta name="color-scheme" content="dark light"><title>Torus Lab: ${title}</title></head>
<body><h1>${title}</h1><p>${escape(message)}</p></body>
</html>
`
}
