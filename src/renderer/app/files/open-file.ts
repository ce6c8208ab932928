/** Sends a file that the user dropped or opened to the part of the window that can read it. */
import type { OpenedFile } from '../../../shared/api/contract'
import { decodeLeniently, shortened } from '../../../shared/util/text'
import { type Command, runCommand } from '../../actions/commands/command'
import { command } from '../../actions/commands/commands'
import { chooseFile, chooseJsonFile, openSnapshotFile } from '../../actions/file'
import { openScenarioFile } from '../../actions/scenario'
import { openSheet, showInDrawer, toast } from '../../actions/window'
import { openLessonFile } from '../../features/lessons/lesson-files'
import { windowStore } from '../../state/window/lab'
import { isOffered, NOT_OFFERED } from '../../state/window/offered'
import { EDITOR } from '../editor'
import { droppedKeyFile } from '../overlays/key-dialogs'
import { type FileKind, fileKind, nestedValue } from './file-kind'

/** Enough for a whole lesson or scenario. */
const HEAD_BYTES = 2 ** 20

/** The command or panel that must be offered for each kind of file. */
const READERS: Record<FileKind, string> = {
  snapshot: 'file.open',
  lesson: 'panel.lessons',
  scenario: 'panel.scenarios',
  keys: 'key.import',
  program: 'help.build',
  unknown: 'file.open'
}

async function headOf(file: File): Promise<string> {
  return decodeLeniently(new Uint8Array(await file.slice(0, HEAD_BYTES).arrayBuffer()))
}

function kindOf(file: File, head: string): FileKind {
  const kind = fileKind(file.name, head)
  if (windowStore.get().sheet === 'import') return kind === 'unknown' ? 'keys' : kind
  return EDITOR !== null && kind === 'keys' && /\.txt$/i.test(file.name) ? 'program' : kind
}

/** Opens a file of any kind. Keys and scenarios wait for the user to import or run them. */
export async function openFile(file: File): Promise<void> {
  const head = await headOf(file).catch(() => null)
  if (head === null) return toast('bad', `${file.name} cannot be read. If it is a folder, drop a file from inside it.`)
  const kind = kindOf(file, head)
  if (!isOffered(READERS[kind], windowStore.get())) return toast('info', `${file.name}: ${NOT_OFFERED}`)
  switch (kind) {
    case 'snapshot':
      openSheet(null)
      return openSnapshotFile(file)
    case 'lesson':
      return openLessonFile(file)
    case 'scenario':
      openSheet(null)
      showInDrawer('scenarios')
      return openScenarioFile(file)
    case 'keys':
      return offerImport(file, head)
    case 'program':
      return EDITOR?.openFile(file) ?? offerEditor(file.name)
    case 'unknown':
      return toast('bad', `${file.name} is not a snapshot, recording, lesson, scenario, key file or Python program.`)
  }
}

function offerImport(file: File, head: string): void {
  const nested = nestedValue(head)
  // The import dialog, if it is open, covers toasts and reports errors itself.
  if (nested !== null && windowStore.get().sheet !== 'import') {
    const problem = `the value of ${shortened(nested.quotedKey)} is ${nested.type}`
    return toast(
      'bad',
      `${file.name} looks like a key file, but ${problem}. A value must be a string, number or boolean.`
    )
  }
  runCommand(command('key.import'))
  if (windowStore.get().sheet === 'import') droppedKeyFile.update(() => file)
}

/** The editor is a page of its own, which this one cannot pass a file to. */
function offerEditor(name: string): void {
  const action = { label: 'Build Chord', run: () => runCommand(command('help.build')) }
  toast('info', `To run ${name}, open the editor of Build Chord and drop the file there.`, { action })
}

/** Opens a file that the operating system passed to the desktop app. */
export async function openSystemFile(opened: OpenedFile): Promise<void> {
  if ('error' in opened) return toast('bad', `${opened.name}: ${opened.error}`)
  return openFile(new File([opened.text], opened.name))
}

/** On the editor's page, the file that the user most likely wants is the code. */
export const OPEN_COMMAND: Command = {
  id: 'file.open',
  title: EDITOR === null ? 'Open snapshot…' : 'Open node.py or a snapshot…',
  keywords: 'load import upload file ring',
  group: 'Files',
  keys: ['ctrl+o'],
  run: () =>
    EDITOR === null
      ? void chooseJsonFile((file) => void openSnapshotFile(file))
      : chooseFile('.py,.txt,.json', (file) => void openFile(file))
}
