/** `snapshot`: exports, checks and compares snapshots. */
import { MAX_SNAPSHOT_CHARS } from '../../../shared/ring/limits'
import { decodeSnapshot } from '../../../shared/recording/text'
import { messageOf } from '../../../shared/util/errors'
import { plural } from '../../../shared/util/words'
import { read } from '../../lab/import/read'
import { type CommandGroup, defineCommand, flag, OptionError } from '../../startup/options'
import { readTextFile, whyUnread } from '../../util/regular-file'
import { writeNamed } from '../../util/write-whole'
import { EXIT } from '../../startup/exit-codes'
import { keepAsOld, backupNotice } from '../output-file'
import { type TargetFlags, JSON_OPTION, onTarget, TARGET_OPTIONS } from '../target/open'
import { coloured, oneLine, ProgressLine, printLine, printJson, remark } from '../terminal'
import { compareTwo } from './snapshot-compare'
import { accountsFor } from '../../lab/import/compare-rings'
import { warningCodesOf } from '../../../shared/formats/snapshot'

export const snapshotCommand: CommandGroup = {
  commands: {
    export: defineCommand({
      description: "write a lab's ring as a snapshot",
      arguments: { '[FILE]': 'the file to write (default: standard output)' },
      options: { ...TARGET_OPTIONS, record: flag("include the lab's recording") },
      run: exportSnapshot
    }),
    check: defineCommand({
      description: 'summarize a snapshot; exit code 1 if the file is not one',
      arguments: { '<FILE>': 'the snapshot' },
      options: JSON_OPTION,
      run: checkSnapshot
    }),
    compare: defineCommand({
      description: 'list how two rings differ, and then their recordings; exit code 1 if they do',
      arguments: {
        '<ONE>': 'a snapshot, or the folder of a saved run',
        '<OTHER>': 'the one to compare it with'
      },
      options: JSON_OPTION,
      run: compareTwo
    })
  }
}

const STANDARD_OUTPUT: ReadonlySet<string> = new Set(['/dev/stdout', '/dev/fd/1', '/proc/self/fd/1'])

async function exportSnapshot(flags: TargetFlags & { record?: boolean }, file?: string): Promise<number> {
  const progress = new ProgressLine()
  progress.show('exporting the ring')
  const exported = await onTarget(flags, (target) => target.snapshot(flags.record === true)).finally(() =>
    progress.end()
  )
  const { text, warning } = exported
  const codes = warningCodesOf(exported)
  // Such a snapshot has all that the running nodes hold.
  const lacksOnlyLostKeys =
    codes.includes('lost-keys') && codes.every((code) => code === 'lost-keys' || code === 'stopped-folders')
  if (file === undefined || STANDARD_OUTPUT.has(file)) {
    const error = await new Promise((resolve) => process.stdout.write(text, resolve))
    if (error == null) await exported.confirmWritten()
  } else {
    // The earlier file may be the last whole backup.
    const mayReplace = warning === undefined || (lacksOnlyLostKeys && (await supersedes(text, file)))
    const old = mayReplace ? null : keepAsOld(file)
    if (old !== null) remark(backupNotice(file, old))
    writeNamed(file, text, { isPrivate: true })
    await exported.confirmWritten()
    if (flags.json === true) printJson({ file, bytes: Buffer.byteLength(text), old: old ?? undefined })
    else printLine(`written: ${file}`)
  }
  if (warning !== undefined) remark(`warning: ${oneLine(warning)}`)
  return warning === undefined || (lacksOnlyLostKeys && !codes.includes('stopped-folders')) ? EXIT.done : EXIT.failed
}

const readSnapshotText = (file: string): Promise<string> => readTextFile(file, MAX_SNAPSHOT_CHARS, decodeSnapshot)

/** Whether the snapshot in `text` accounts for every live key of the one in `file`. False if either is unreadable. */
async function supersedes(text: string, file: string): Promise<boolean> {
  try {
    const earlier = await read('snapshot', { text: await readSnapshotText(file) })
    return accountsFor((await read('snapshot', { text })).snapshot, earlier.snapshot)
  } catch {
    return false
  }
}

async function checkSnapshot(flags: { json?: boolean }, file: string): Promise<number> {
  const text = await readSnapshotText(file).catch((cause: Error) => {
    throw new OptionError(`snapshot cannot be read: ${whyUnread(file, cause)}`)
  })
  try {
    const { snapshot, record: recording, warning } = await read('snapshot', { text })
    const { nodes, keys, events, exportedAt } = snapshot
    const counts = { nodes: nodes.length, keys: keys.length, events: events.length, exportedAt }
    const flaws = [...(warning === undefined ? [] : [warning]), ...(recording?.errors ?? [])]
    for (const issue of flaws) process.stderr.write(`${oneLine(issue)}\n`)
    if (snapshot.warning !== undefined) remark(`warning: ${oneLine(snapshot.warning)}`)
    if (flags.json === true) printJson({ ok: true, ...counts, flaws, warning: snapshot.warning })
    else
      printLine(
        `${plural(nodes.length, 'node')}, ${plural(keys.length, 'key')}, ${plural(events.length, 'event')}, exported ${exportedAt}`
      )
    return EXIT.done
  } catch (cause) {
    const reason = messageOf(cause)
    if (flags.json === true) printJson({ ok: false, reason })
    else printLine(coloured(`not a snapshot: ${oneLine(reason)}`, 'red'))
    return EXIT.failed
  }
}
