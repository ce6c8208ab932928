/** Command-line options of the REST API, shared by the desktop app, `serve` and `node`. */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { writeNew } from '../util/write-whole'
import { flag, OptionError, type Options, valued, wholeNumber } from './options'
import { secretIn } from './secret-file'

/** A shorter token could be guessed. */
const MIN_TOKEN_CHARS = 16
const MAX_RATE = 1_000_000
/** Keeps the token off the command line, which every process on the computer can read. */
const TOKEN_VARIABLE = 'TORUS_LAB_TOKEN'

export const API_OPTIONS = {
  'token-file': valued(
    'FILE',
    `file with the API token, created if missing (default: ${TOKEN_VARIABLE}, or a new token that is printed)`
  ),
  'allow-origin': valued('URL', 'let pages from this origin call the API with the token', { multiple: true }),
  'trust-origin': valued('URL', 'let pages from this origin use the Torus routes without a token', { multiple: true }),
  'allow-host': valued('NAME', 'also accept API requests for this host name', { multiple: true }),
  'rate-limit': valued('N', 'answer 429 to a client address beyond N API requests per second (default: no limit)'),
  'node-ports': flag('open an HTTP port for each node, as Torus does'),
  otlp: valued('URL', 'send traces to this OpenTelemetry collector')
} as const satisfies Options

export interface ApiSettings {
  token: string
  /** The file or variable that holds the token; null for a newly generated one. */
  tokenFrom: string | null
  allowOrigins: string[]
  trustOrigins: string[]
  allowHosts: string[]
  /** Requests per second from one address; undefined for no limit. */
  rateLimit?: number | undefined
  nodePorts: boolean
  /** Base URL of the collector, or null for no traces. */
  otlp: string | null
}

type Values = { [K in keyof typeof API_OPTIONS]?: string | string[] | boolean | undefined }

/** Checks the API options. Throws OptionError. */
export function apiSettings(values: Values, env: NodeJS.ProcessEnv = process.env): ApiSettings {
  const { 'token-file': file, 'rate-limit': rate } = values
  return {
    ...(typeof file === 'string' ? tokenOfFile(file) : tokenOfEnvironment(env)),
    allowOrigins: list(values['allow-origin']).map((text) => origin('allow-origin', text)),
    trustOrigins: list(values['trust-origin']).map((text) => origin('trust-origin', text)),
    allowHosts: list(values['allow-host']).map(hostName),
    rateLimit: wholeNumber('rate-limit', rate?.toString(), { least: 1, most: MAX_RATE, fallback: undefined }),
    nodePorts: values['node-ports'] === true,
    otlp: typeof values.otlp === 'string' ? collector(values.otlp) : null
  }
}

/** The line that tells the user the API's address and token. */
export function apiAnnouncement(host: string, port: number, { token, tokenFrom }: ApiSettings): string {
  const name = host.includes(':') ? `[${host}]` : host
  return `REST API: http://${name}:${port}/api (token${tokenFrom === null ? `: ${token}` : ` from ${tokenFrom}`})`
}

type Token = Pick<ApiSettings, 'token' | 'tokenFrom'>

function tokenOfEnvironment(env: NodeJS.ProcessEnv): Token {
  const token = env[TOKEN_VARIABLE]
  if (token === undefined || token === '') return { token: newToken(), tokenFrom: null }
  return { token: checked(token.trim(), TOKEN_VARIABLE), tokenFrom: TOKEN_VARIABLE }
}

function tokenOfFile(file: string): Token {
  return { token: fileToken(file, 'token'), tokenFrom: file }
}

/** Reads a token or secret file, creating it if missing. `noun` names it in errors. Throws OptionError or FileError. */
export function fileToken(file: string, noun: 'token' | 'secret', bytes?: number): string {
  // Readable by the owner only.
  if (!existsSync(file)) writeNew(file, `${newToken(bytes)}\n`, true)
  return checked(secretIn(file, noun), file, noun)
}

function checked(token: string, where: string, noun = 'token'): string {
  if (token.length < MIN_TOKEN_CHARS)
    throw new OptionError(`${noun} too short: ${token.length} characters in ${where} (at least ${MIN_TOKEN_CHARS})`)
  if (!/^[\x21-\x7e]+$/.test(token)) throw new OptionError(`${noun} contains spaces or non-ASCII characters: ${where}`)
  return token
}

function newToken(bytes = 32): string {
  return randomBytes(bytes).toString('base64url')
}

function list(value: Values[keyof Values]): string[] {
  return Array.isArray(value) ? value : []
}

/** An origin as browsers write it: `http://localhost:3000`. */
function origin(name: string, text: string): string {
  const url = urlOf(text)
  if (url === null || url.origin !== text)
    throw new OptionError(`--${name} is not an origin such as http://localhost:3000: ${text}`)
  return text
}

function hostName(text: string): string {
  if (!/^[A-Za-z0-9.-]+$/.test(text)) throw new OptionError(`--allow-host is not a host name: ${text}`)
  return text.toLowerCase()
}

function collector(text: string): string {
  const url = urlOf(text)
  if (url === null) throw new OptionError(`--otlp is not an http URL: ${text}`)
  // The exporter appends this path.
  return text.replace(/(\/v1\/traces)?\/*$/, '')
}

function urlOf(text: string): URL | null {
  try {
    const url = new URL(text)
    return url.protocol === 'http:' || url.protocol === 'https:' ? url : null
  } catch {
    return null
  }
}
