/** `import`: stores the keys of a file, using the same reader as the window and the REST API. */
import { decodeKeyFile, keyFormat } from '../../../shared/formats/key-format'
import { MAX_IMPORT_CHARS } from '../../../shared/ring/limits'
import type { TaskView } from '../../../shared/model/types'
import { messageOf } from '../../../shared/util/errors'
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

type Preview = Parameters<Import['agree']>[0]
type Outcome = Pick<TaskView, 'state' | 'done' | 'total' | 'reason'>

async function importKeys(flags: TargetFlags & { yes?: boolean }, file: string): Promise<number> {
  const name = file === '-' ? 'standard input' : file
  const text = await textOf(file).catch((cause: unknown) => {
    throw new OptionError(`keys cannot be read: ${whyUnread(name, cause)}`)
  })
  const stop = new AbortController()
  const stopped = untilStopRequested(() => 'the keys stored so far remain').then(() => stop.abort())
  const progress = new ProgressLine()
  let preview: Preview = { keys: 0, replaced: 0, notes: [] }
  let hasPreview = false
  const notStarted = (): Outcome => ({ state: 'cancelled', done: 0, total: preview.keys })
  const importing: Promise<Outcome> = onTarget(flags, (target) =>
    target.import({
      format: keyFormat(file, text),
      text,
      stop: stop.signal,
      onProgress: ({ title, done, total }) => progress.show(`${title}: ${done} of ${total}`),
      agree(counts) {
        preview = counts
        hasPreview = true
        for (const note of counts.notes) remark(`${name}: ${oneLine(note)}`)
        if (counts.replaced === 0) return
        const verb = counts.replaced === 1 ? 'already exists' : 'already exist'
        const summary = `${counts.replaced} of ${plural(counts.keys, 'key')} ${verb}`
        if (flags.yes !== true)
          throw new OptionError(`${summary}: nothing is stored without --yes, which replaces them`)
        remark(`${summary} and will be overwritten`)
      }
    })
  )
  try {
    // Before the preview, the target only reads, so an interrupt need not wait for its answer.
    const outcome = await Promise.race([importing, stopped.then(() => (hasPreview ? importing : notStarted()))])
    report(flags, preview, outcome)
    if (stop.signal.aborted || outcome.state === 'cancelled') return EXIT.interrupted
    return outcome.state === 'done' ? EXIT.done : EXIT.failed
  } catch (cause) {
    if (!stop.signal.aborted) {
      const { code, message } = failureOf(cause)
      throw code === 'invalid' ? new OptionError(`${name}: ${message}`) : cause
    }
    if (cause === stop.signal.reason) report(flags, preview, notStarted())
    else remark(`torus-lab: ${messageOf(cause)}`)
    return EXIT.interrupted
  } finally {
    progress.end()
  }
}

function report(flags: TargetFlags, preview: Preview, { state, done, total, reason }: Outcome): void {
  if (flags.json === true) return printJson({ ...preview, stored: done, state, reason })
  if (state === 'done') return printLine(`stored ${plural(done, 'key')}`)
  // A put that failed may still have taken effect.
  const bound = state === 'failed' && preview.keys > 0 ? 'at least ' : ''
  const stored = total === 0 ? 'no' : `${bound}${done} of ${total}`
  remark(`import ${state}${reason === undefined ? '' : `: ${oneLine(reason)}`} · ${stored} keys stored`)
}

async function textOf(file: string): Promise<string> {
  if (file !== '-') return readTextFile(file, MAX_IMPORT_CHARS, decodeKeyFile)
  const bytes = await readInput(MAX_IMPORT_CHARS)
  if (bytes.length > MAX_IMPORT_CHARS) throw new Error(`more than ${MAX_IMPORT_CHARS} bytes`)
  return decodeKeyFile(bytes)
}
