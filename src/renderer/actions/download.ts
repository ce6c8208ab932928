/** Gives the user a file, and reports only what is known to have happened to it. */
import { DOWNLOAD_EVENT, type DownloadResult } from '../../shared/api/downloads'
import { copyText } from '../ui/clipboard'
import { isFramed } from '../ui/embedding'
import { toast } from './window'

/** The editor's window has no bridge, and under `npm run dev` the lab's window has no `app:` address. */
export const isDesktop = (): boolean => location.protocol === 'app:' || 'torusLab' in window

/** The files whose save dialog is open, so that a repeated click or shortcut opens no second one. */
const saving = new Set<string>()

/**
 * Downloads a file and announces it, followed by `summary`. Resolves to false if it is known not to have been written.
 * The desktop app reports the result; a browser does not.
 */
export async function download(name: string, content: Blob, summary?: string): Promise<boolean> {
  if (saving.has(name)) return false
  const url = URL.createObjectURL(content)
  const link = document.createElement('a')
  link.href = url
  link.download = name
  link.click()
  // The browser reads the blob after the click returns.
  setTimeout(() => URL.revokeObjectURL(url), 60_000)
  const suffix = summary === undefined ? '' : ` · ${summary}`
  if (!isDesktop()) {
    toast('info', `Started the download of ${name}${suffix}`)
    if (isFramed()) offerCopy(name, content)
    return true
  }
  saving.add(name)
  const { state, path } = await resultOf(url)
  saving.delete(name)
  if (state === 'saved') toast('ok', `Exported ${path.split(/[/\\]/).at(-1)}${suffix}`)
  if (state === 'failed')
    toast('bad', `Export failed: could not write ${path || name}. The folder may be read-only, or the disk full.`)
  return state === 'saved'
}

/** Like `download`, followed by the lab's warning about the file, if it has one. */
export async function downloadExport(name: string, content: Blob, summary: string, warning?: string): Promise<void> {
  if ((await download(name, content, summary)) && warning !== undefined) toast('warn', `The ${warning}`)
}

function resultOf(url: string): Promise<DownloadResult> {
  return new Promise((resolve) => {
    const onResult = (event: Event): void => {
      const { detail } = event as CustomEvent<DownloadResult>
      if (detail.url !== url) return
      removeEventListener(DOWNLOAD_EVENT, onResult)
      resolve(detail)
    }
    addEventListener(DOWNLOAD_EVENT, onResult)
  })
}

let hasMentionedDownloads = false

/** A sandboxed frame drops a download without an error. Text can still be copied; for other files, say so once. */
function offerCopy(name: string, content: Blob): void {
  const note = 'If no file arrives, the surrounding page blocks downloads.'
  const copy = async (): Promise<void> =>
    (await copyText(await content.text())) ? toast('ok', `Copied ${name}`) : toast('bad', `Could not copy ${name}`)
  if (/^text\/|json|svg/.test(content.type))
    toast('info', note, { action: { label: 'Copy instead', run: () => void copy() } })
  else if (!hasMentionedDownloads) toast('info', note)
  hasMentionedDownloads = true
}
