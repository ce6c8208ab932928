/** `import`: stores the keys of a file, using the same reader as the window and the REST API. */
import { keyFormat } from '../../../shared/formats/key-format'
import { MAX_IMPORT_CHARS } from '../../../shared/ring/limits'
import { decodeText } from '../../../shared/util/text'
import { plural } from '../../../shared/util/words'
import { defineCommand, flag, OptionError } from '../../startup/options'
import { readTextFile, whyUnread } from '../../util/regular-file'
import { failureOf } from '../../host/protocol/failure'
import { EXIT } from '../../startup/exit-codes'
import { readInput } from '../input'
import { untilStopRequested } from '../stop'
import { type TargetFlags, onTarget, TARGET_OPTIONS } from '../target/open'
import type { Import } from '../target/target'
import { oneLine, ProgressLine, remark, printLine, printJson } from '../terminal'

export const importCommand = defineCommand({
  arguments: { '<FILE>': 'the file, or - for standard input' },
  options: { ...TARGET_OPTIONS, yes: flag('overwrite keys that already exist') },
  run: importKeys
})

async function importKeys(flags: TargetFlags & { yes?: boolean }, file: string): Promise<number> {
  const name = file === '-' ? 'standard input' : file
  const text = await textOf(file).catch((cause: unknown) => {
    throw new OptionError(`keys cannot be read: ${whyUnread(name, cause)}`)
  })
  const stop = new AbortController()
  void untilStopRequested(() => 'the keys stored so far remain').then(() => stop.abort())
  const progress = new ProgressLine()
  let preview: Parameters<Import['agree']>[0] = { keys: 0, replaced: 0, notes: [] }
  const task = await onTarget(flags, (target) =>
    target.import({
      format: keyFormat(file, text),
      text,
      stop: stop.signal,
      onProgress: ({ title, done, total }) => progress.show(`${title}: ${done} of ${total}`),
      agree(counts) {
        preview = counts
        for (const note of counts.notes) remark(`${name}: ${oneLine(note)}`)
        if (counts.replaced === 0) return
        const summary = `${counts.replaced} of ${plural(counts.keys, 'key')} already ${counts.replaced === 1 ? 'exists' : 'exist'}`
        if (flags.yes !== true)
          throw new OptionError(`${summary}: nothing is stored without --yes, which replaces them`)
        remark(`${summary} and will be overwritten`)
      }
    })
  )
    .catch((cause: unknown) => {
      const { code, message } = failureOf(cause)
      throw code === 'invalid' ? new OptionError(`${name}: ${message}`) : cause
    })
    .finally(() => progress.end())
  const { state, done, total, reason } = task
  if (flags.json === true) printJson({ ...preview, stored: done, state, reason })
  else if (state === 'done') printLine(`stored ${plural(done, 'key')}`)
  else remark(`import ${state}${reason === undefined ? '' : `: ${oneLine(reason)}`} · ${done} of ${total} keys stored`)
  return state === 'done' ? EXIT.done : state === 'cancelled' ? EXIT.interrupted : EXIT.failed
}

async function textOf(file: string): Promise<string> {
  if (file !== '-') return readTextFile(file, MAX_IMPORT_CHARS)
  const bytes = await readInput(MAX_IMPORT_CHARS)
  if (bytes.length > MAX_IMPORT_CHARS) throw new Error(`more than ${MAX_IMPORT_CHARS} bytes`)
  return decodeText(bytes)
}
