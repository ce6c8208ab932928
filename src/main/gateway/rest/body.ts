/** Reads size-limited JSON request bodies, and writes responses. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { jsonParts } from '../../../shared/formats/json-parts'
import { messageOf } from '../../../shared/util/errors'
import { Pacer, paced } from '../../util/pace'
import { refuse } from './errors'

const strictUtf8 = new TextDecoder('utf-8', { fatal: true })

/** Parses a JSON body; an empty body counts as `{}`. Throws RestError if it is not JSON or exceeds the limit. */
export async function readJson(request: IncomingMessage, limitBytes: number): Promise<unknown> {
  const text = await decode(await readBytes(request, limitBytes))
  if (text.trim() === '') return {}
  const pace = new Pacer()
  try {
    return JSON.parse(text) as unknown
  } catch (cause) {
    throw refuse.badRequest(`body is not JSON: ${messageOf(cause)}`)
  } finally {
    // Yield here, because handling a request with a whole file is slow too.
    await pace.rest()
  }
}

function readBytes(request: IncomingMessage, limitBytes: number): Promise<Buffer[]> {
  const tooLarge = (bytes: string): Error => refuse.tooLarge(`body too large: ${bytes} bytes (limit ${limitBytes})`)
  const announced = request.headers['content-length']
  if (announced !== undefined && Number(announced) > limitBytes) return Promise.reject(tooLarge(announced))
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = []
    let bytes = 0
    const onData = (chunk: Buffer): void => {
      bytes += chunk.length
      if (bytes <= limitBytes) return void chunks.push(chunk)
      request.off('data', onData)
      chunks.length = 0
      reject(tooLarge(`more than ${limitBytes}`))
    }
    request.on('data', onData)
    request.on('end', () => resolve(chunks))
    request.on('error', reject)
    // Every request emits `close`. Create the error only if needed, because its stack trace is expensive.
    request.on('close', () => request.complete || reject(refuse.badRequest('body ended early')))
  })
}

async function decode(chunks: readonly Buffer[]): Promise<string> {
  const [first, second] = chunks
  try {
    if (second === undefined) return strictUtf8.decode(first)
    const decoder = new TextDecoder('utf-8', { fatal: true })
    let text = ''
    for await (const chunk of paced(chunks)) text += decoder.decode(chunk, { stream: true })
    return text + decoder.decode()
  } catch {
    throw refuse.badRequest('body is not UTF-8')
  }
}

/** Sends a complete response. */
export function send(
  request: IncomingMessage,
  response: ServerResponse,
  status: number,
  headers: Record<string, string>,
  body: string
): void {
  response.writeHead(status, { ...headers, 'content-length': String(Buffer.byteLength(body)) })
  response.end(request.method === 'HEAD' ? undefined : body)
}

/** How long a refused request may pause in its body before the connection is closed. */
const LINGER_MS = 2000

/**
 * Sends an error response at once, but ends it only after discarding the rest of the request's body. Closing the
 * connection during an upload would reset it, and the client would get EPIPE instead of the response.
 */
export function sendRefusal(
  request: IncomingMessage,
  response: ServerResponse,
  status: number,
  headers: Record<string, string>,
  body: string
): void {
  if (request.complete || request.method === 'HEAD') return send(request, response, status, headers, body)
  response.writeHead(status, { ...headers, 'content-length': String(Buffer.byteLength(body)) })
  response.write(body)
  response.setTimeout(LINGER_MS)
  request.once('end', () => response.end()).resume()
}

/** Longer responses are streamed. */
const WHOLE_CHARS = 1024 * 1024

/** Resolves when the response has drained or closed. */
function drained(response: ServerResponse): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      response.off('drain', done).off('close', done)
      resolve()
    }
    response.on('drain', done).on('close', done)
  })
}

/** Sends a JSON response. A long one yields to the event loop and waits for the client to read. */
export async function sendJson(
  request: IncomingMessage,
  response: ServerResponse,
  headers: Record<string, string>,
  value: unknown
): Promise<void> {
  const pace = new Pacer()
  let text = ''
  for (const part of jsonParts(value)) {
    text += part
    await pace.rest()
    if (text.length < WHOLE_CHARS || request.method === 'HEAD') continue
    if (response.destroyed) return
    if (!response.headersSent) response.writeHead(200, headers)
    if (!response.write(text)) await drained(response)
    text = ''
  }
  if (response.headersSent) response.end(text)
  else send(request, response, 200, headers, text)
}
