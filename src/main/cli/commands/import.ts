/** `import`: the keys of a file, by the reader that the window and REST have. */
import type { Command } from 'commander'
import { keyFormat } from '../../../shared/formats/key-format'
import { MAX_IMPORT_CHARS } from '../../../shared/limits'
import { decodeText } from '../../../shared/util/text'
import { plural } from '../../../shared/util/words'
import { OptionError } from '../../startup/options'
import { readTextFile, whyUnread } from '../../util/regular-file'
import { failureOf } from '../../host/failure'
import { EXIT } from '../../startup/exit-codes'
import { readInput } from '../input'
import { untilStopRequested } from '../stop'
import { type TargetFlags, onTarget, withTarget } from '../target/open'
import type { Import } from '../target/target'
import { oneLine, ProgressLine, remark, printLine, printJson } from '../terminal'

interface ImportFlags extends TargetFlags {
  yes?: boolean
}

/** Adds the command to a parser; `finish` takes the exit code. */
export function addImportCommand(program: Command, finish: (code: Promise<number>) => Promise<void>): void {
  withTarget(program.command('import'))
    .description('store the keys of a JSON or CSV file; keys that exist already are counted first')
    .argument('<file>', 'the file, or - for standard input')
    .option('--yes', 'give keys that exist already their new values')
    .action((file: string, flags: ImportFlags) => finish(importKeys(file, flags)))
}

async function importKeys(file: string, flags: ImportFlags): Promise<number> {
  const name = file === '-' ? 'standard input' : file
  const text = await textOf(file).catch((cause: unknown) => {
    throw new OptionError(`keys cannot be read: ${whyUnread(name, cause)}`)
  })
  const stop = new AbortController()
  void untilStopRequested(() => 'what is stored by now stays').then(() => stop.abort())
  const progress = new ProgressLine()
  let stake: Parameters<Import['agree']>[0] = { keys: 0, replaced: 0, notes: [] }
  const task = await onTarget(flags, (target) =>
    target.import({
      format: keyFormat(file, text),
      text,
      stop: stop.signal,
      onProgress: ({ title, done, total }) => progress.show(`${title}: ${done} of ${total}`),
      agree(told) {
        stake = told
        for (const note of told.notes) remark(`${name}: ${oneLine(note)}`)
        if (told.replaced === 0) return
        const sentence = `${told.replaced} of ${plural(told.keys, 'key')} exist already`
        if (flags.yes !== true)
          throw new OptionError(`${sentence}: nothing is stored without --yes, which replaces them`)
        remark(`${sentence}, and get new values`)
      }
    })
  )
    .catch((cause: unknown) => {
      const { code, message } = failureOf(cause)
      throw code === 'invalid' ? new OptionError(`${name}: ${message}`) : cause
    })
    .finally(() => progress.end())
  const { state, done, total, reason } = task
  if (flags.json === true) printJson({ ...stake, stored: done, state, reason })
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
