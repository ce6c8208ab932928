/** The REST API options of `node`. */
import { API_OPTIONS, type ApiSettings, apiSettings } from '../startup/api-options'
import { valued, type Values } from '../startup/options'
import { parseListen } from './address'

/** A lab's API options without `--node-ports`. `node` takes no arguments, so a list option can take several words. */
export const NODE_API_OPTIONS = {
  http: valued('ADDRESS', 'serve REST, WebSocket and metrics at host:port, or on a port of 127.0.0.1'),
  'token-file': API_OPTIONS['token-file'],
  'allow-origin': { ...API_OPTIONS['allow-origin'], variadic: true },
  'trust-origin': { ...API_OPTIONS['trust-origin'], variadic: true },
  'allow-host': { ...API_OPTIONS['allow-host'], variadic: true },
  'rate-limit': API_OPTIONS['rate-limit'],
  otlp: API_OPTIONS.otlp
} as const

/** The API's address and settings, or null without `--http`. Throws OptionError. */
export function readApi(
  flags: Values<typeof NODE_API_OPTIONS>
): { host: string; port: number; settings: ApiSettings } | null {
  if (flags.http === undefined) return null
  const settings = apiSettings(flags)
  return { ...parseListen(flags.http, '--http'), settings }
}
