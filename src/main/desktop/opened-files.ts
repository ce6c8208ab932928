/** Files and links that the app is asked to open: on the command line, by the system later, or by a second instance. */
import { basename } from 'node:path'
import type { OpenedFile, OpenedLink } from '../../shared/api/contract'
import { LINK_SCHEME, MAX_LINK_CHARS, MAX_SNAPSHOT_CHARS } from '../../shared/ring/limits'
import { decodeSnapshot } from '../../shared/recording/text'
import { messageOf } from '../../shared/util/errors'
import { isLink } from '../startup/command-line'
import { readTextFile } from '../util/regular-file'

/** Queue limit, in case the window never fetches them. */
const MOST_WAITING = 100

/** Queues them until the window fetches the next one. */
export class OpenedFiles {
  readonly #waiting: (OpenedFile | OpenedLink)[] = []
  #deliver: ((opened: OpenedFile | OpenedLink | null) => void) | null = null

  /** Reads a file for the window. An unreadable file is delivered as an error. */
  async open(path: string): Promise<void> {
    this.#pass(await readOpened(path))
  }

  /**
   * Passes a link to the window, which interprets it. A link with the wrong scheme or length is delivered as an error.
   */
  follow(link: string): void {
    const name = `${link.slice(0, 60)}${link.length > 60 ? '…' : ''}`
    if (!isLink(link)) this.#pass({ name, error: `scheme is not ${LINK_SCHEME}` })
    else if (link.length > MAX_LINK_CHARS)
      this.#pass({ name, error: `link is too long: ${link.length} characters (limit ${MAX_LINK_CHARS})` })
    else this.#pass({ link })
  }

  /** Waits for the next file or link. A new call supersedes a pending one, whose page may be gone. */
  next(): Promise<OpenedFile | OpenedLink | null> {
    this.#deliver?.(null)
    return new Promise((resolve) => {
      this.#deliver = resolve
      this.#pass()
    })
  }

  #pass(more?: OpenedFile | OpenedLink): void {
    if (more !== undefined && this.#waiting.length < MOST_WAITING) this.#waiting.push(more)
    if (this.#deliver === null) return
    const opened = this.#waiting.shift()
    if (opened === undefined) return
    this.#deliver(opened)
    this.#deliver = null
  }
}

/** Reads a file for the window, or says why it cannot be read. */
export async function readOpened(path: string): Promise<OpenedFile> {
  const name = basename(path)
  try {
    return { name, text: await readTextFile(path, MAX_SNAPSHOT_CHARS, decodeSnapshot) }
  } catch (cause) {
    return { name, error: `file not readable: ${messageOf(cause)}` }
  }
}
