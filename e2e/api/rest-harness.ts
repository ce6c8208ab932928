/** A lab with a REST API, and raw HTTP requests to it that do not normalize the path. */
import { type IncomingHttpHeaders, request } from 'node:http'
import { createLab } from '../../src/main/lab/create-lab'
import type { Lab } from '../../src/main/lab/lab'
import { PROTO_DIR } from '../../src/main/lab/test/testing'
import type { ApiSettings } from '../../src/main/startup/api-options'
import type { LabApi } from '../../src/main/api/lab-api'
import { labRest, type LabRestOptions } from '../../src/main/gateway/rest/lab-rest'
import type { Rest } from '../../src/main/gateway/rest/rest'
import { InlineHost } from '../../src/main/host/inline-host'
import type { HostOptions } from '../../src/main/host/protocol/connection'

export const TOKEN = 'a-token-for-the-tests-of-the-api'
export const BEARER = { authorization: `Bearer ${TOKEN}` }

export interface Answer {
  status: number
  headers: IncomingHttpHeaders
  text: string
  /** The parsed body, or undefined if it is not JSON. */
  json: unknown
}

export interface HttpRequest {
  headers?: Record<string, string>
  body?: string | Buffer
}

/** One request to a port of 127.0.0.1. */
export function httpRequest(
  port: number,
  method: string,
  path: string,
  { headers = BEARER, body }: HttpRequest = {}
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const call = request({ host: '127.0.0.1', port, method, path, headers, agent: false }, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.on('end', () => {
        const text = Buffer.concat(chunks).toString()
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text, json: parsed(text) })
      })
      response.on('error', reject)
    })
    call.on('error', reject)
    call.end(body)
  })
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text) as unknown
  } catch {
    return undefined
  }
}

/** A lab in this process, with the default replication factor unless `replicas` is given. */
export function ring(settingsFolder?: string, replicas?: number): Lab {
  const program = { command: process.execPath, args: [] }
  const connect = (options: HostOptions): InlineHost => new InlineHost(options)
  return createLab({ connect, program, protoDir: PROTO_DIR, settingsFolder, replicas })
}

export interface RestOfLab {
  rest: Rest
  port: number
}

/** The command line's defaults, with a known token. */
export const NO_SETTINGS: ApiSettings = {
  token: TOKEN,
  tokenFrom: null,
  allowOrigins: [],
  trustOrigins: [],
  allowHosts: [],
  nodePorts: false,
  otlp: null
}

/** Opens a lab's REST API on a free port. */
export async function restOf(lab: LabApi, settings: Partial<LabRestOptions> = {}): Promise<RestOfLab> {
  const rest = labRest(lab, { ...NO_SETTINGS, ...settings, host: '127.0.0.1', version: 'test' })
  return { rest, port: await rest.listen(0) }
}
