/** `paper`: reproduces the paper's figures and writes the page that shows them. */
import { join } from 'node:path'
import { SPACE_160 } from '../../../shared/ring/ids'
import { EXIT } from '../../startup/exit-codes'
import { defineCommand, flag, valued, type Values, wholeNumber } from '../../startup/options'
import { print } from '../../startup/pipes'
import { hashId } from '../../rpc/wire/hash'
import { FULL, QUICK } from '../../verify/paper/figures'
import { pageOf } from '../../verify/paper/page'
import { checksOf, runExperiments } from '../../verify/paper/run'
import { writeOutput } from '../output-file'

const OPTIONS = {
  seed: valued('N', 'random seed (default: 1)'),
  out: valued('DIR', 'folder for paper.md and its figures (default: docs/learn; with --quick, nothing is written)'),
  quick: flag('run smaller experiments with wider bounds')
}
const MAX_SEED = 2 ** 32 - 1
const OWN_PAGE = /^# The Chord papers, reproduced\s/

export const paperCommand = defineCommand({
  options: OPTIONS,
  notes: `Exit codes: 0 all figures within bounds, 1 a figure out of bounds, 2 bad option
or a folder that cannot be written.`,
  run
})

/** Runs the experiments and prints each figure beside the paper's. Throws OptionError or FileError. */
async function run(values: Values<typeof OPTIONS>): Promise<number> {
  const seed = wholeNumber('seed', values.seed, { least: 0, most: MAX_SEED, fallback: 1 })
  const { quick = false, out = quick ? null : 'docs/learn' } = values
  const startedMs = performance.now()
  const elapsed = (): string => `${((performance.now() - startedMs) / 1000).toFixed(1)} s`
  const results = await runExperiments(
    quick ? QUICK : FULL,
    seed,
    (text) => hashId(SPACE_160, text),
    (text) => process.stderr.write(`${elapsed().padStart(8)}  ${text}\n`)
  )
  const checks = checksOf(results)
  for (const { name, ok, text } of checks) print(`${ok ? 'ok ' : 'OUT'}  ${name.padEnd(36)} ${text}\n`)
  const bad = checks.filter((check) => !check.ok).length
  print(`${checks.length - bad} of ${checks.length} figures within bounds, in ${elapsed()}\n`)
  if (out !== null) {
    for (const { path, text } of pageOf(results))
      writeOutput(join(out, path), text, path.endsWith('.md') ? OWN_PAGE : undefined)
    print(`written: ${join(out, 'paper.md')}\n`)
  }
  return bad === 0 ? EXIT.done : EXIT.failed
}
