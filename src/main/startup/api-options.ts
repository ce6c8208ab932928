/** What the command line says of the REST door, for whoever opens one. */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { writeNew } from '../util/write-whole'
import { flag, OptionError, type Options, valued } from './options'
import { secretIn } from './secret-file'

/** Shortest token that is taken: anything less can be guessed. */
const MIN_TOKEN_CHARS = 16
/** Names the token without writing it on a command line, where every program of the machine can read it. */
const TOKEN_VARIABLE = 'TORUS_LAB_TOKEN'

/** Options of the REST door. */
export const API_OPTIONS = {
  'token-file': valued(
    'FILE',
    `token of the REST door; the file is made when it is missing (${TOKEN_VARIABLE}, or a new one that is printed)`
  ),
  'allow-origin': { ...valued('URL', 'let pages of this origin call the REST door with the token'), multiple: true },
  'trust-origin': { ...valued('URL', "let pages of this origin use Torus's routes without a token"), multiple: true },
  'allow-host': { ...valued('NAME', 'let the REST door answer to this name too'), multiple: true },
  'node-ports': flag('an HTTP port for each node, as Torus has them'),
  otlp: valued('URL', 'send traces to this OpenTelemetry collector')
} as const satisfies Options

export interface ApiSettings {
  token: string
  /** Where the token comes from, for whoever has to find it; null when it is new and nobody knows it yet. */
  tokenFrom: string | null
  allowOrigins: string[]
  trustOrigins: string[]
  allowHosts: string[]
  nodePorts: boolean
  /** Base URL of the collector, or null for no traces. */
  otlp: string | null
}

type Values = { [K in keyof typeof API_OPTIONS]?: string | string[] | boolean | undefined }

/** Reads the options of the REST door; throws OptionError that names the bad one. */
export function apiSettings(values: Values, env: NodeJS.ProcessEnv = process.env): ApiSettings {
  const file = values['token-file']
  return {
    ...(typeof file === 'string' ? tokenOfFile(file) : tokenOfEnvironment(env)),
    allowOrigins: list(values['allow-origin']).map((text) => origin('allow-origin', text)),
    trustOrigins: list(values['trust-origin']).map((text) => origin('trust-origin', text)),
    allowHosts: list(values['allow-host']).map(hostName),
    nodePorts: values['node-ports'] === true,
    otlp: typeof values.otlp === 'string' ? collector(values.otlp) : null
  }
}

/** Where programs ask and with what, in a sentence. */
export function apiAnnouncement(host: string, port: number, { token, tokenFrom }: ApiSettings): string {
  const name = host.includes(':') ? `[${host}]` : host
  return `Programs ask http://${name}:${port}/api with the token ${tokenFrom === null ? token : `of ${tokenFrom}`}`
}

type Token = Pick<ApiSettings, 'token' | 'tokenFrom'>

function tokenOfEnvironment(env: NodeJS.ProcessEnv): Token {
  const token = env[TOKEN_VARIABLE]
  if (token === undefined || token === '') return { token: newToken(), tokenFrom: null }
  return { token: checked(token, TOKEN_VARIABLE), tokenFrom: TOKEN_VARIABLE }
}

function tokenOfFile(file: string): Token {
  return { token: fileToken(file, 'token'), tokenFrom: file }
}

/** The token or secret in `file`, which is made when it is missing; `noun` names it in errors. Throws OptionError or FileError. */
export function fileToken(file: string, noun: 'token' | 'secret'): string {
  // Nobody else may read it.
  if (!existsSync(file)) writeNew(file, `${newToken()}\n`, true)
  return checked(secretIn(file, noun), file, noun)
}

function checked(token: string, where: string, noun = 'token'): string {
  if (token.length < MIN_TOKEN_CHARS)
    throw new OptionError(`${noun} too short: ${token.length} characters in ${where} (at least ${MIN_TOKEN_CHARS})`)
  if (!/^[\x21-\x7e]+$/.test(token))
    throw new OptionError(`${noun} holds spaces or other than ASCII characters: ${where}`)
  return token
}

/** A token as good as any password: 256 random bits. */
function newToken(): string {
  return randomBytes(32).toString('base64url')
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
  return text.replace(/\/+$/, '')
}

function urlOf(text: string): URL | null {
  try {
    const url = new URL(text)
    return url.protocol === 'http:' || url.protocol === 'https:' ? url : null
  } catch {
    return null
  }
}
