/** `grade`: plays the levels on many submissions, and writes their grades. */
import { chmodSync, existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'
import { plural } from '../../../shared/util/words'
import { ClassReader } from '../../programs/grading/class-reader'
import { PLATFORMS } from '../../programs/grading/download-names'
import {
  CLASS_FILES,
  CLASS_PAGE,
  earlierFolders,
  isClassFile,
  STUDENT_PAGE
} from '../../programs/grading/earlier-output'
import { diskEntry, type Entry, isLitter, partsOf, reasonOf } from '../../programs/grading/entries'
import { type Graded, scoreOf, statusOf } from '../../programs/grading/graded'
import { Grader, type Plan, removeScratch } from '../../programs/grading/grader'
import { giveToCaller, isOnlyForRoot, makeGradesFolder } from '../../programs/grading/grades-folder'
import { Users } from '../../programs/grading/isolation'
import { FORMATS, type Layout, layoutOf } from '../../programs/grading/layout'
import { defaultRecipes, filesOf, pathsOutsideCopy, type Recipe } from '../../programs/grading/locate'
import { classPage, formatLine, studentPage, summaryOf } from '../../programs/grading/pages'
import { type Submission, submissionsOf } from '../../programs/grading/submissions'
import {
  canvasCsv,
  gradebookNotes,
  gradesCsv,
  gradescopeJson,
  isIdentified,
  moodleCsv,
  runReports
} from '../../programs/grading/tables'
import { threadRunner } from '../../programs/grading/thread'
import { copyRemarks, skipped } from '../../programs/levels'
import { junitOf } from '../../scenario/report'
import { EXIT } from '../../startup/exit-codes'
import { checkedProgram } from '../../startup/lab-options'
import { nodeProgram } from '../../startup/node-program'
import { defineCommand, flag, OptionError, valued, type Values, wholeNumber } from '../../startup/options'
import { BUNDLE } from '../../startup/paths'
import { inParallel } from '../../util/parallel'
import { writeNamed } from '../../util/write-whole'
import { writeOutput } from '../output-file'
import { untilStopRequested } from '../stop'
import { oneLine, printLine, ProgressLine, remark } from '../terminal'
import { checkSafety } from './grade-safety'
import { LEVEL_OPTIONS, levelArguments, recordingName, seedOf } from './levels'
import { levelsOf } from './scenario-files'

const OPTIONS = {
  class: valued(
    'DIR|ZIP',
    'the download of Canvas or Moodle, or a folder or zip archive with an item for each student'
  ),
  format: valued('KIND', 'how the items are named (default: what fits all names)', { choices: FORMATS }),
  ...LEVEL_OPTIONS,
  program: valued('CMD', 'the command that runs one node (default: run.sh, node.py, node.mjs, node.js or node.go)'),
  build: valued('CMD', 'the command that compiles a submission, once; needs --program'),
  out: valued('FOLDER', 'write index.html, grades.csv, junit.xml and a folder for each submission here'),
  gradebook: valued('KIND', 'also write a file to import', { choices: PLATFORMS }),
  assignment: valued('NAME', "the assignment's name in Canvas (default: Chord)"),
  points: valued('N', "scale the gradebook's scores to an assignment of N points"),
  gradescope: valued('FILE', "write Gradescope's results.json after each level, for one submission"),
  isolate: flag('run each submission as a user of its own; needs root on Linux'),
  'no-isolate': flag('run several submissions with your rights, without asking'),
  env: valued('NAME', 'also pass this variable to programs and builds; may be repeated', { multiple: true }),
  jobs: valued('N', 'submissions to grade at once (default: the number of cores)')
}
type Options = Values<typeof OPTIONS>
const BAR_CHARS = 24
/** A folder that exists keeps its mode, so each file must keep other accounts out itself. */
const PRIVATE = { isPrivate: true }

export const gradeCommand = defineCommand({
  arguments: { '[DIR...]': 'the submissions, in place of --class' },
  options: OPTIONS,
  notes: `Without --isolate, the programs run with your rights: docs/teach/grading.md shows how to use a container.
Exit codes: 0 the grades are written, whatever they are; 2 bad input.`,
  run
})

async function run(values: Options, ...given: string[]): Promise<number> {
  checkOptions(values, given)
  const { out, gradescope, program, build } = values
  const jobs = wholeNumber('jobs', values.jobs, { least: 1, most: 256, fallback: availableParallelism() })
  const recipes = program === undefined ? defaultRecipes() : [{ command: checkedProgram(program), build }]
  const levels = levelsOf(values.levels, values.optional)
  if (levels === null) return EXIT.badInput
  const unplayed = levels.map((level) => skipped(level, seedOf(values.seed)))
  const points = pointsOf(values.points, scoreOf(unplayed).max)
  const { command, args: prefix, env = {} } = nodeProgram()
  // A class keeps all cores busy, and a grade must not depend on the machine's memory or on other rings.
  const args = [...prefix, 'levels', '--json', '--all', '--stream', '--jobs=1', ...levelArguments(values)]

  const stop = new AbortController()
  const { signal } = stop
  void untilStopRequested(() => 'no grades are written').then(() => stop.abort())
  // Programs report the real path, and `tidyOutput` must recognize it.
  const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'torus-grade-')))
  const programFiles = recipes.flatMap(filesOf)
  let outputs: string[] = []
  try {
    if (values.isolate === true) chmodSync(scratch, 0o711)
    const reader = classReader(values, scratch, programFiles, signal)
    const { items, folders } = await collect(values, given, reader)
    signal.throwIfAborted()
    const layout = layoutOf(items, programFiles, values.format)
    const submissions = submissionsOf(layout, folders)
    checkSubmissions(values, layout, submissions)
    const left = reader.skipped.map((name) => `Skipped ${name}, which holds the grades of an earlier run.`)
    const notes = [formatLine(layout), ...left, ...copyRemarks(levels)]
    for (const note of notes) printLine(oneLine(note))
    const originals = [...reader.archives, ...items.flatMap(({ path }) => path ?? [])]
    await checkSafety(values, submissions.length, originals, signal)
    makeOutputFolders(values)
    outputs = outputsOf(values, submissions, unplayed)
    const writeResults = (one: Graded): void => {
      if (gradescope !== undefined) writeNamed(gradescope, gradescopeJson(one))
    }
    const graded = await gradeAll(submissions, jobs, {
      recipes,
      levels: { command, args, env },
      unplayed,
      recordingName,
      scratch,
      out: out === undefined ? null : resolve(out),
      users: values.isolate === true ? new Users() : null,
      variables: values.env ?? [],
      inThread: threadRunner(BUNDLE.unpackerEntry, signal),
      signal,
      onProgress: writeResults
    })
    if (signal.aborted) {
      if (out !== undefined) reportStop(out, graded.filter(Boolean).length, submissions.length)
      return EXIT.interrupted
    }
    graded.forEach(writeResults)
    printLine(`\n${summaryOf(graded)}.`)
    adviseAbsolutePaths(graded, recipes)
    adviseVariables(graded)
    const files = out === undefined ? [] : writeClass(out, graded, { layout, notes }, values, points)
    const written = [...files, gradescope ?? []].flat()
    printLine(`Wrote ${written.join(', ')}`)
    return EXIT.done
  } catch (cause) {
    if (signal.aborted) return EXIT.interrupted
    throw cause
  } finally {
    giveToCaller(outputs)
    if (out !== undefined && outputs.some(isOnlyForRoot))
      remark(oneLine(`Only root can read the grades in ${out}. Give them to your account with chown.`))
    removeScratch(scratch)
  }
}

/** Throws OptionError. */
function checkOptions(values: Options, given: readonly string[]): void {
  const refuse = (message: string): never => {
    throw new OptionError(message)
  }
  if (values.class === undefined && given.length === 0) refuse('missing the submissions: --class DIR|ZIP, or DIR...')
  if (values.class !== undefined && given.length > 0) refuse(`--class takes one folder or zip archive: ${given[0]}`)
  if (values.out === undefined && (values.gradescope === undefined || values.gradebook !== undefined))
    refuse('missing required option: --out')
  if (values.class !== undefined && values.out !== undefined && resolve(values.class) === resolve(values.out))
    refuse(`--out must differ from --class: ${values.out}`)
  if (values.build !== undefined && values.program === undefined) refuse(`--build needs --program: ${values.build}`)
  if (values.assignment !== undefined && values.gradebook !== 'canvas')
    refuse(`--assignment needs --gradebook canvas: ${values.assignment}`)
  if (values.points !== undefined && values.gradebook === undefined)
    refuse(`--points needs --gradebook: ${values.points}`)
  for (const name of values.env ?? []) {
    if (name.includes('=')) refuse(`--env takes only the name of a variable: ${name}`)
    if (process.env[name] === undefined) refuse(`--env names a variable that is not set: ${name}`)
  }
  if (values.isolate === true && values['no-isolate'] === true) refuse('--isolate and --no-isolate exclude each other')
  if (values.isolate === true && (process.platform !== 'linux' || process.getuid?.() !== 0))
    refuse('--isolate needs root on Linux, as in a container')
}

/** `max` is the worth of the required levels. Throws OptionError. */
function pointsOf(text: string | undefined, max: number): number | undefined {
  if (text === undefined) return undefined
  if (!/^\d{1,6}(\.\d{1,2})?$/.test(text) || Number(text) === 0)
    throw new OptionError(`--points must be a positive number, such as 20 or 12.5: ${text}`)
  if (max === 0) throw new OptionError(`--points needs a required level that is worth points: ${text}`)
  return Number(text)
}

/** Throws OptionError. */
function checkSubmissions(values: Options, { doubt }: Layout, submissions: readonly Submission[]): void {
  const { gradescope, gradebook, format = 'plain', class: path } = values
  if (submissions.length === 0) throw new OptionError(`no submissions found${path === undefined ? '' : `: ${path}`}`)
  if (gradescope !== undefined && submissions.length > 1)
    throw new OptionError(`--gradescope takes one submission: ${submissions.length}`)
  if (format !== 'plain' && submissions.every(({ student }) => student === null))
    throw new OptionError(`--format ${format} fits none of the names: ${submissions[0]?.name}`)
  if (gradebook !== undefined && doubt === null && !submissions.some((one) => isIdentified(gradebook, one)))
    throw new OptionError(`--gradebook ${gradebook} needs its students' ids in the names: ${submissions[0]?.name}`)
}

/** Finds out now, and not after all the work, if a folder cannot be written. Throws FileError. */
function makeOutputFolders({ out, gradescope }: Options): void {
  if (gradescope !== undefined) makeGradesFolder(dirname(gradescope))
  if (out === undefined) return
  makeGradesFolder(out)
  const file = join(out, 'grades.csv')
  if (existsSync(file)) return
  writeNamed(file, '')
  rmSync(realpathSync(file))
}

/** The paths that a run may write, each folder before its files. */
function outputsOf(
  { out, gradescope }: Options,
  submissions: readonly Submission[],
  levels: Plan['unplayed']
): string[] {
  const files = ['', 'index.html', ...levels.map(({ level }) => recordingName(level))]
  const names = [...CLASS_FILES, ...submissions.flatMap(({ name }) => files.map((file) => join(name, file)))]
  return [out === undefined ? [] : names.map((name) => join(out, name)), gradescope ?? []].flat()
}

/** A command that works in a submission's own folder may fail in its copy. */
function adviseAbsolutePaths(graded: readonly Graded[], recipes: readonly Recipe[]): void {
  if (graded.length === 1 || graded.every(({ attention }) => attention === null)) return
  // If a submission passed, a path within it probably names each student's own file. A path with `..` may be missing.
  const hasPass = graded.some(({ results }) => results.some(({ outcome }) => outcome === 'passed'))
  const paths = recipes.flatMap(pathsOutsideCopy).filter((path) => !hasPass || partsOf(path).includes('..'))
  for (const path of new Set(paths))
    printLine(
      oneLine(`The submissions ran in copies. Unless this path names their own files, make it absolute: ${path}`)
    )
}

/** The shell, an interpreter or a build tool may need a variable that `grade` withholds. */
function adviseVariables(graded: readonly Graded[]): void {
  if (graded.every(({ failsToStart }) => failsToStart))
    printLine('Programs and builds get only the variables of toolchains. If they need another, pass --env NAME.')
}

function classReader(
  values: Options,
  scratch: string,
  programFiles: readonly string[],
  signal: AbortSignal
): ClassReader {
  const limited = threadRunner(BUNDLE.unpackerEntry, signal)
  // A time limit for the class's own archive would let one huge submission end the run.
  const unlimited = threadRunner(BUNDLE.unpackerEntry, signal, null)
  const isClass = ({ path }: Entry): boolean => values.class !== undefined && path === resolve(values.class)
  return new ClassReader(mkdtempSync(join(scratch, 'class-')), programFiles, (entry, copy) =>
    (isClass(entry) ? unlimited : limited)('listArchive', entry, copy)
  )
}

/** The output of an earlier run is no submission, although `*` matches it. Throws OptionError. */
async function collect(
  values: Options,
  given: readonly string[],
  reader: ClassReader
): Promise<{ items: Entry[]; folders: string[] }> {
  const out = values.out === undefined ? null : resolve(values.out)
  const isOutput = ({ path }: Entry): boolean =>
    path !== undefined && (path === out || (dirname(path) === out && isClassFile(basename(path))))
  if (values.class !== undefined) {
    const items = await reader.open(diskEntry(resolve(values.class))).catch((cause: unknown) => {
      throw new OptionError(`--class cannot be read (${reasonOf(cause)}): ${values.class}`)
    })
    const others = items.filter((item) => !isOutput(item))
    return { items: await reader.flatten(others, true), folders: [] }
  }
  if (!given.some((path) => existsSync(path))) throw new OptionError(`not a folder: ${given[0]}`)
  const all = [...new Set(given.map((path) => resolve(path)))].map(diskEntry)
  const others = all.filter((item) => !isOutput(item) && !isLitter(item.name))
  const named = others.length > 0 ? others : all
  const items = values.gradescope === undefined ? await reader.flatten(named, false) : named
  const folders = items.flatMap((item) => (item.kind === 'folder' && named.includes(item) ? (item.path ?? []) : []))
  return { items, folders }
}

async function gradeAll(submissions: readonly Submission[], jobs: number, plan: Plan): Promise<Graded[]> {
  const progress = new ProgressLine()
  const graded: Graded[] = []
  const showProgress = (): void => {
    const done = graded.filter(Boolean).length
    const bar = '#'.repeat(Math.floor((BAR_CHARS * done) / submissions.length))
    progress.show(`[${bar.padEnd(BAR_CHARS)}] ${done} of ${submissions.length}`)
  }
  const gradeOne = async ([i, submission]: [number, Submission]): Promise<void> => {
    const one = plan.signal.aborted ? null : await new Grader(submission, plan).grade()
    if (one === null || plan.signal.aborted) return
    graded[i] = one
    if (plan.out !== null) writePage(plan.out, one)
    printLine(oneLine(lineOf(one)))
    showProgress()
  }
  try {
    showProgress()
    await inParallel(submissions.entries(), jobs, gradeOne)
    // Only Linux separates a program's own time from the load of the other jobs.
    const isSlow = (i: number): boolean =>
      graded[i]?.results.some(({ failure }) => failure?.rule === 'stuck' || failure?.rule === 'budget') === true
    const slow = [...submissions.entries()].filter(([i]) => isSlow(i))
    if (process.platform === 'linux' || jobs === 1 || submissions.length === 1 || slow.length === 0) return graded
    printLine(`${plural(slow.length, 'submission')} ran out of time. Grading each again, alone.`)
    await inParallel(slow, 1, gradeOne)
    return graded
  } finally {
    progress.end()
  }
}

function lineOf(one: Graded): string {
  const { score, max } = scoreOf(one.results)
  const status = statusOf(one)
  const reason = one.attention === null ? '' : `. ${one.attention.split('\n')[0]}`
  return `${one.name}: ${score} of ${max}${status === 'graded' ? '' : `, ${status}${reason}`}`
}

/** One page that cannot be written must not cost the grades of the class. */
function writePage(out: string, one: Graded): void {
  try {
    makeGradesFolder(join(out, one.name))
    writeOutput(join(out, one.name, 'index.html'), studentPage(one), STUDENT_PAGE, PRIVATE)
  } catch (cause) {
    remark(oneLine(`No page for ${one.name}: ${reasonOf(cause)}`))
  }
}

function reportStop(out: string, done: number, total: number): void {
  remark(`Stopped. Wrote the pages of ${done} of ${plural(total, 'submission')}, and no tables.`)
  const earlier = CLASS_FILES.map((name) => join(out, name)).filter((file) => existsSync(file))
  if (earlier.length > 0) remark(oneLine(`Not from this run: ${earlier.join(', ')}`))
}

/** Returns the paths of the files. `start.notes` have been printed already. */
function writeClass(
  out: string,
  graded: readonly Graded[],
  start: { layout: Layout; notes: readonly string[] },
  values: Options,
  points?: number
): string[] {
  const { gradebook, assignment = 'Chord' } = values
  const files = new Map([
    ['grades.csv', gradesCsv(graded)],
    ['junit.xml', junitOf(graded.flatMap(runReports))]
  ])
  const notes: string[] = []
  if (gradebook !== undefined && start.layout.doubt !== null)
    notes.push('No gradebook was written, because the format is ambiguous. Choose one with --format.')
  else if (gradebook !== undefined) {
    const text = gradebook === 'canvas' ? canvasCsv(graded, assignment, points) : moodleCsv(graded, points)
    files.set(`${gradebook}.csv`, text)
    notes.push(...gradebookNotes(gradebook, graded, points))
  }
  const names = graded.map(({ name }) => name)
  const stale = earlierFolders(out, names)
  if (stale.length > 0) notes.push(`Folders from an earlier run, which are not in these tables: ${stale.join(', ')}`)
  for (const note of notes) printLine(oneLine(note))
  files.set('index.html', classPage(graded, [...files.keys()], [...start.notes, ...notes]))
  for (const name of CLASS_FILES)
    writeOutput(join(out, name), files.get(name) ?? null, name === 'index.html' ? CLASS_PAGE : undefined, PRIVATE)
  return [...files.keys()].map((name) => join(out, name))
}
