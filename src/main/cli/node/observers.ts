/** Reads the secret for observer tokens, from a file or from the parent process. */
import type { Readable } from 'node:stream'
import { fileToken } from '../../startup/api-options'
import { OptionError } from '../../startup/options'
import type { ChildSecrets } from '../../cluster/remote/child-process'
import { Credentials } from '../../rpc/security/credentials'
import { standardInput } from '../input'

/** Limits on the first line of standard input: time to wait, and length. */
const LINE_MS = 10_000
const LINE_CHARS = 65_536

/** What the parent process passes in: the observers' credentials, and the node's other secrets. */
export interface FromParent extends ChildSecrets {
  observers: Credentials
}

/**
 * Reads the observers' secret. With `-` it comes from standard input, and the process exits when that closes. Throws
 * OptionError.
 */
export async function readObservers(file: string): Promise<FromParent> {
  if (file !== '-') return { observers: Credentials.ofRing(fileToken(file, 'secret')) }
  const input = standardInput()
  const line = await firstLine(input)
  // The pipe closes however the parent dies, and the node must not outlive it.
  input.on('close', () => process.exit(0))
  input.resume()
  if (!line.startsWith('{')) return { observers: Credentials.ofRing(line) }
  const { secret, ...rest } = JSON.parse(line) as ChildSecrets & { secret: string }
  return { observers: Credentials.ofRing(secret), ...rest }
}

function firstLine(input: Readable): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = ''
    const end = (): void => {
      clearTimeout(timer)
      input.off('data', take).off('end', end)
      const line = text.split('\n')[0]?.trim() ?? ''
      if (line === '' || !text.includes('\n')) reject(new OptionError('standard input has no secret for --observers'))
      else resolve(line)
    }
    const take = (chunk: Buffer | string): void => {
      text += String(chunk)
      if (text.includes('\n') || text.length > LINE_CHARS) end()
    }
    const timer = setTimeout(end, LINE_MS)
    input.on('data', take).on('end', end)
  })
}
