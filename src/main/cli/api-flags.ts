/** The options of an HTTP door, for a command that may open one. */
import type { Command } from 'commander'
import { API_OPTIONS, type ApiSettings, apiSettings } from '../startup/api-options'
import { parseListen } from './address'

export interface ApiFlags {
  http?: string
  tokenFile?: string
  allowOrigin?: string[]
  trustOrigin?: string[]
  allowHost?: string[]
  otlp?: string
}

/** Gives a command the options of the door: those of a lab's, but for the ports of its nodes. */
export function withApi(command: Command): Command {
  const { 'node-ports': _, ...options } = API_OPTIONS
  command.option('--http <address>', 'serve REST, WebSocket and metrics at host:port, or at a port of 127.0.0.1')
  for (const [name, option] of Object.entries(options))
    command.option(`--${name} <${option.value.toLowerCase()}${'multiple' in option ? '...' : ''}>`, option.description)
  return command
}

/** Where the door listens and what it asks for, or null when there is none. Throws OptionError. */
export function readApi(flags: ApiFlags): { host: string; port: number; settings: ApiSettings } | null {
  if (flags.http === undefined) return null
  const settings = apiSettings({
    'token-file': flags.tokenFile,
    'allow-origin': flags.allowOrigin,
    'trust-origin': flags.trustOrigin,
    'allow-host': flags.allowHost,
    otlp: flags.otlp
  })
  return { ...parseListen(flags.http, '--http'), settings }
}
