/** Exchanges node.py with the user's disk, and replaces the code in ways that can be undone. */
import { messageOf } from '../../../shared/util/errors'
import { decodeLeniently, decodeText } from '../../../shared/util/text'
import { download } from '../../actions/download'
import { toast } from '../../actions/window'
import { codeStore, setCode, STARTER } from './code-view'
import { isUnsaved } from './saved-code'
import { keepVersion, readVersions } from './versions'

const MAX_FILE_BYTES = 2 ** 20

/** The last text that the user has elsewhere too. */
let copied = codeStore.get()

export function downloadCode(): void {
  const code = codeStore.get()
  void download('node.py', new Blob([code], { type: 'text/x-python' })).then((isSaved) => {
    if (isSaved) copied = code
  })
}

/** For `beforeunload`. */
export function confirmLosingCode(event: Event): void {
  if (isUnsaved.get() && codeStore.get() !== copied) event.preventDefault()
}

function replaceCode(source: string, what: string, isRestored = false): void {
  const old = codeStore.get()
  setCode(source, isRestored)
  if (old === codeStore.get()) return toast('info', `${what}. The code is the same as before.`)
  // Looking through the versions must not push any of them out.
  if (!isRestored || !readVersions().some((version) => version.source === old)) keepVersion(old, 'replaced')
  toast('ok', what, { action: { label: 'Undo', run: () => restoreCode(old), isUndo: true } })
}

export const resetCode = (): void => replaceCode(STARTER, 'Replaced the code with the starter')

export const restoreCode = (source: string): void => replaceCode(source, 'Restored an earlier version', true)

/** If the file is not text, a toast says so, and the code stays. */
export async function openCodeFile(file: File): Promise<void> {
  try {
    if (file.size > MAX_FILE_BYTES) throw new Error(`file is too large: ${file.size} bytes (limit ${MAX_FILE_BYTES})`)
    const bytes = new Uint8Array(await file.arrayBuffer())
    const text = decodeLeniently(bytes)
    if (text.includes('\0') || text.startsWith('{\\rtf'))
      throw new Error('file is not plain text (save the file as UTF-8)')
    replaceCode(decodeText(bytes), `Opened ${file.name}`)
  } catch (cause) {
    toast('bad', `${file.name}: ${messageOf(cause)}`)
  }
}
