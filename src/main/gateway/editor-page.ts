/**
 * Serves the Python editor, a static page that knows nothing of the lab and so needs no session. It runs students' code,
 * so it gets the host name that the window does not use, and thereby neither the window's cookie nor its secret.
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { EDITOR_PATH, TEMPORARY_ADDRESS } from '../../shared/programs/editor-page'
import { editorHeaders, readAsset } from '../api/assets'
import { checkAddress, ownHosts, targetOf } from './guard'
import { boundedServer, listen } from './listen'

export const EDITOR_PAGE = '/editor'
/** Browsers store the code by port, so a lab whose port changes with each start serves the editor on this one. */
const STABLE_PORT = 8439

export interface EditorOptions {
  rendererDir: string
  /** The gateway's port, and whether the system chose it. */
  port: number
  isPortTemporary: boolean
  stablePort?: number
  onFault(fault: string): void
}

export class EditorPage {
  readonly #options: EditorOptions
  #stable: Promise<Server | null> = Promise.resolve(null)

  constructor(options: EditorOptions) {
    this.#options = options
  }

  /** Where the window that sent this request finds the editor. */
  async addressFor(request: IncomingMessage): Promise<string> {
    const { port, isPortTemporary, stablePort = STABLE_PORT } = this.#options
    const other = ownHosts(port).findIndex((host) => host !== request.headers.host)
    const at = (one: number): string => `http://${ownHosts(one)[other]}${EDITOR_PAGE}`
    if (!isPortTemporary) return at(port)
    this.#stable = this.#stable.then((server) => server ?? this.#listen(stablePort))
    return (await this.#stable) === null ? at(port) + TEMPORARY_ADDRESS : at(stablePort)
  }

  async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const asset = await readAsset(this.#options.rendererDir, EDITOR_PATH)
    if (asset === null) return void response.writeHead(404).end()
    response.writeHead(200, { ...editorHeaders(), 'content-type': asset.type, 'content-length': asset.body.length })
    response.end(request.method === 'HEAD' ? undefined : asset.body)
  }

  async close(): Promise<void> {
    const server = await this.#stable
    server?.close()
    server?.closeAllConnections()
  }

  /** Null if another program has the port. */
  async #listen(port: number): Promise<Server | null> {
    const server = boundedServer((request, response) => {
      const status = checkAddress(request, port)?.status ?? (targetOf(request)?.path === EDITOR_PAGE ? 200 : 404)
      if (status !== 200) return void response.writeHead(status).end()
      this.serve(request, response).catch((cause: unknown) => this.#options.onFault(`editor failed: ${String(cause)}`))
    })
    return listen(server, port).then(
      () => server,
      () => null
    )
  }
}
