/** The secret that tokens of a node's observers are made with: from a file, or from the process that started this one. */
import { fileToken } from '../../startup/api-options'
import { OptionError } from '../../startup/options'
import type { RingToEnter } from '../../host/remote/child-process'
import { Credentials } from '../../rpc/security/credentials'

/** How long a line of standard input is waited for, ms, and how long it may be. */
const LINE_MS = 10_000
const LINE_CHARS = 65_536

/** What the process that started this one says of the node's observers, and of the ring that the node is to enter. */
export interface FromParent {
  observers: Credentials
  ring?: RingToEnter
}

/** What observers have to show. `-` is standard input, whose end ends this process from then on. Throws OptionError. */
export async function readObservers(file: string): Promise<FromParent> {
  if (file !== '-') return { observers: Credentials.ofRing(fileToken(file, 'secret')) }
  const line = await firstLine(process.stdin)
  // Whoever started this process holds the other end: when that is closed, by whatever death, nobody needs the node.
  process.stdin.on('close', () => process.exit(0))
  process.stdin.resume()
  if (!line.startsWith('{')) return { observers: Credentials.ofRing(line) }
  const { secret, ring } = JSON.parse(line) as { secret: string; ring: RingToEnter }
  return { observers: Credentials.ofRing(secret), ring }
}

function firstLine(input: NodeJS.ReadStream): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = ''
    const end = (): void => {
      clearTimeout(timer)
      input.off('data', take).off('end', end)
      const [line = ''] = text.split('\n')
      if (line === '' || !text.includes('\n')) reject(new OptionError('standard input holds no secret for --observers'))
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
