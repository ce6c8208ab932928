/** Command-line options that share the ring with viewers (docs/teach/sharing.md). */
import { resolve } from 'node:path'
import type { Accepted } from '../../shared/api/contract'
import { flag, OptionError, type Options, valued, type Values } from './options'

export const SHARE_OPTIONS = {
  share: valued('HOST:PORT', 'let anyone with the printed link watch the ring; 0.0.0.0 is every address'),
  'share-secret': valued('FILE', "file with the link's secret, created if missing (default: a new secret)"),
  'share-url': valued('URL', 'address of a reverse proxy, for the link'),
  'share-values': flag('let viewers see values')
} as const satisfies Options

export interface ShareStart {
  readonly request: Accepted<'share.start'>
  readonly secretFile: string | undefined
}

/** Null without `--share`. Throws OptionError. */
export function shareStart(values: Values<typeof SHARE_OPTIONS>): ShareStart | null {
  const { share, 'share-secret': file, 'share-url': url } = values
  if (share === undefined) {
    const orphan = Object.keys(SHARE_OPTIONS).find((name) => name in values)
    if (orphan !== undefined) throw new OptionError(`--${orphan} needs --share`)
    return null
  }
  const [, v6, host = v6, port] = /^(?:\[([\da-f:.]+)\]|([\w.-]+)):(\d{1,5})$/i.exec(share.trim()) ?? []
  if (host === undefined || Number(port) > 65_535)
    throw new OptionError(`--share is not HOST:PORT, such as 0.0.0.0:8765: ${share}`)
  return {
    request: { host, port: Number(port), url, showsValues: values['share-values'] === true },
    secretFile: file === undefined ? undefined : resolve(file)
  }
}
