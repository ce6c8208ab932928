/** `status`, `watch` and `snapshot`: what a ring looks like from outside. */
import type { Command } from 'commander'
import { MAX_SNAPSHOT_CHARS } from '../../../shared/limits'
import { decodeSnapshot } from '../../../shared/recording/text'
import { messageOf } from '../../../shared/util/errors'
import { read } from '../../lab/import/read'
import { compareFiles } from '../../lab/import/compare-files'
import { OptionError } from '../../startup/options'
import { readTextFile, whyUnread } from '../../util/regular-file'
import { writeNamed } from '../../util/write-whole'
import { EXIT } from '../../startup/exit-codes'
import { untilStopRequested } from '../stop'
import { type TargetFlags, onTarget, withTarget } from '../target/open'
import { coloured, oneLine, ProgressLine, printLine, printJson, table } from '../terminal'

type Finish = (code: Promise<number>) => Promise<void>

/** Adds the commands to a parser; `finish` takes the exit code. */
export function addRingCommands(program: Command, finish: Finish): void {
  withTarget(program.command('status'))
    .description('list the nodes of the ring; exit code 1 when something is wrong with it')
    .action((flags: TargetFlags) => finish(status(flags)))
  withTarget(program.command('watch'))
    .description('say what happens on the ring, until a signal ends it')
    .action((flags: TargetFlags) => finish(watch(flags)))
  const snapshot = program.command('snapshot').description('keep a ring as a file, or check such a file')
  withTarget(snapshot.command('export'))
    .description("write a lab's ring as a snapshot")
    .argument('[file]', 'where to; standard output without it')
    .option('--record', 'with all that the lab recorded of it')
    .action((file: string | undefined, flags: ExportFlags) => finish(exportSnapshot(file, flags)))
  snapshot
    .command('check')
    .description('say what a snapshot holds; exit code 1 when it is none')
    .argument('<file>')
    .option('--json', 'print the answer as JSON')
    .action((file: string, flags: { json?: boolean }) => finish(checkSnapshot(file, flags)))
  snapshot
    .command('compare')
    .description('say in what two records differ, and from when on; exit code 1 when they do')
    .argument('<one>', 'a snapshot with its record, or the folder of a run that a lab kept')
    .argument('<other>', 'another one')
    .option('--json', 'print the answer as JSON')
    .action((one: string, other: string, flags: { json?: boolean }) => finish(compareTwo(one, other, flags)))
}

async function status(flags: TargetFlags): Promise<number> {
  const { sentence, ok, nodes } = await onTarget(flags, (target) => target.status())
  if (flags.json === true) printJson({ ok, sentence, nodes })
  else {
    printLine(coloured(oneLine(sentence), ok ? 'green' : 'red'))
    const short = (id: string | null): string => id?.slice(0, 8) ?? '–'
    const knowsKeys = nodes.some(({ keys }) => keys !== null)
    const rows = nodes.map((node) => [
      node.id,
      node.address,
      node.state,
      short(node.predecessor),
      short(node.successor),
      short(node.servedFrom),
      ...(knowsKeys ? [node.keys ?? 0] : [])
    ])
    const heads = ['node', 'address', 'state', 'predecessor', 'successor', 'serves from']
    process.stdout.write(table(knowsKeys ? [...heads, 'keys'] : heads, rows))
  }
  return ok ? EXIT.done : EXIT.failed
}

async function watch(flags: TargetFlags): Promise<number> {
  const end = new AbortController()
  void untilStopRequested().then(() => end.abort())
  await onTarget(flags, (target) =>
    target.watch(({ text, data }) => (flags.json === true ? printJson(data) : printLine(oneLine(text))), end.signal)
  )
  return EXIT.done
}

type ExportFlags = TargetFlags & { record?: boolean }

async function exportSnapshot(file: string | undefined, flags: ExportFlags): Promise<number> {
  const progress = new ProgressLine()
  progress.show('exporting the ring')
  const text = await onTarget(flags, (target) => target.snapshot(flags.record === true)).finally(() => progress.end())
  if (file === undefined) process.stdout.write(text)
  else {
    writeNamed(file, text)
    if (flags.json === true) printJson({ file, bytes: Buffer.byteLength(text) })
    else printLine(`written: ${file}`)
  }
  return EXIT.done
}

async function checkSnapshot(file: string, flags: { json?: boolean }): Promise<number> {
  const text = await readTextFile(file, MAX_SNAPSHOT_CHARS, decodeSnapshot).catch((cause: Error) => {
    throw new OptionError(`snapshot cannot be read: ${whyUnread(file, cause)}`)
  })
  try {
    const { snapshot, record, warning } = await read('snapshot', { text })
    const { nodes, keys, events, exportedAt } = snapshot
    const counts = { nodes: nodes.length, keys: keys.length, events: events.length, exportedAt }
    const flaws = [...(warning === undefined ? [] : [warning]), ...(record?.flaws ?? [])]
    for (const flaw of flaws) process.stderr.write(`${oneLine(flaw)}\n`)
    if (flags.json === true) printJson({ ok: true, ...counts, flaws })
    else printLine(`${counts.nodes} nodes, ${counts.keys} keys, ${counts.events} events, exported ${exportedAt}`)
    return EXIT.done
  } catch (cause) {
    const reason = messageOf(cause)
    if (flags.json === true) printJson({ ok: false, reason })
    else printLine(coloured(`no snapshot: ${oneLine(reason)}`, 'red'))
    return EXIT.failed
  }
}

async function compareTwo(one: string, other: string, flags: { json?: boolean }): Promise<number> {
  const { comparison, flaws } = await compareFiles(one, other).catch((cause: Error) => {
    throw new OptionError(cause.message)
  })
  const { firstMs, differences, comparedMs, more } = comparison
  for (const flaw of flaws) process.stderr.write(`${oneLine(flaw)}\n`)
  if (flags.json === true) printJson({ ...comparison, flaws })
  else if (firstMs === null) printLine(`no difference within ${inSeconds(comparedMs)}`)
  else {
    printLine(`${more ? 'more than ' : ''}${differences.length} differences within ${inSeconds(comparedMs)}`)
    const rows = differences.map(({ node, field, a, b, sinceMs, untilMs }) => [
      ...[inSeconds(sinceMs), untilMs === null ? 'the end' : inSeconds(untilMs), node?.slice(0, 8) ?? 'ring', field],
      ...[a, b].map((value) =>
        value === null ? '–' : value.length > VALUE_CHARS ? `${value.slice(0, VALUE_CHARS)}…` : value
      )
    ])
    process.stdout.write(table(['from', 'until', 'of', 'what', 'one', 'other'], rows))
  }
  return firstMs === null ? EXIT.done : EXIT.failed
}

/** Lists of ids are long: enough to see where they part. */
const VALUE_CHARS = 40
const inSeconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`
