/** What `grade` requires before it runs several submissions: isolation that hides the originals, or the teacher's consent. */
import { realpathSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { isOpenToAll } from '../../programs/grading/isolation'
import { fileList } from '../../programs/grading/locate'
import { OptionError } from '../../startup/options'
import { isInputRedirected, standardInput } from '../input'

const RECIPE = '"Use a container" in docs/teach/grading.md'

/** `originals` are the folders and archives that hold the submissions. Throws OptionError if they must not run. */
export async function checkSafety(
  options: { readonly isolate?: boolean; readonly 'no-isolate'?: boolean; readonly class?: string },
  submissions: number,
  originals: readonly string[],
  signal: AbortSignal
): Promise<void> {
  if (submissions === 1 || options['no-isolate'] === true) return
  if (options.isolate === true) checkOriginalsHidden(originals, options.class)
  else await requireConsent(submissions, signal)
}

/** The error names `classPath` if it can, because one `chmod` there hides all that it holds. */
function checkOriginalsHidden(originals: readonly string[], classPath: string | undefined): void {
  const open = [...new Set(originals.map((path) => realpathSync(path)))].filter(isOpenToAll)
  if (open.length === 0) return
  const paths = classPath !== undefined && isOpenToAll(classPath) ? [classPath] : open
  throw new OptionError(
    `--isolate cannot hide submissions that all users can read. Run chmod 700 on these paths or on a folder that holds them, or use --no-isolate instead: ${fileList(paths)}`
  )
}

/** Asks on a terminal. Throws OptionError without one, and for any answer but yes. */
async function requireConsent(submissions: number, signal: AbortSignal): Promise<void> {
  if (!isInputRedirected() && process.stderr.isTTY === true) {
    process.stderr.write(
      `These ${submissions} submissions would run with your rights. Each could read, change or send your files, the grades and the other submissions.
To prevent that, see ${RECIPE}. --no-isolate skips this question.
Run them without isolation? [y/N] `
    )
    if (/^y(es)?$/i.test((await readLine(signal)).trim())) return
  }
  throw new OptionError(
    `${submissions} submissions could read and change your files and each other's. Give --isolate (see ${RECIPE}), or --no-isolate to run them with your rights`
  )
}

/** Empty if the input ends or cannot be read, or `signal` aborts. The terminal itself edits the line and handles Ctrl+C. */
async function readLine(signal: AbortSignal): Promise<string> {
  const lines = createInterface({ input: standardInput(), signal })
  const line = await new Promise<string | null>((resolve) => {
    lines.once('line', resolve)
    for (const end of ['close', 'error']) lines.once(end, () => resolve(null))
  })
  lines.close()
  if (line === null) process.stderr.write('\n')
  return line ?? ''
}
