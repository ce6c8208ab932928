/** Grades the class in a release's folder, and lists what other programs can rely on in the output. */
import { readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { parse } from 'csv-parse/sync'
import { runCli } from '../harness/built-program'

/** One submission passes, and the other is the unchanged starter. The names are those of a Moodle download. */
export const SUBMISSIONS = { solved: 'solved_71_assignsubmission_file', starter: 'starter_72_assignsubmission_file' }

/** Writes all of `grade`'s files to `out`. */
export async function grade(files: string, out: string): Promise<void> {
  const levels = ['--levels', 'levels/1-one-node.jsonc', 'levels/2-ring.jsonc']
  const run = (...args: string[]) => runCli(['grade', ...args, '--program', 'node node.mjs', ...levels], files)
  await run(`class/${SUBMISSIONS.starter}`, '--gradescope', join(out, 'results.json'))
  for (const kind of ['canvas', 'moodle'])
    await run('--class', 'class', '--no-isolate', '--gradebook', kind, '--out', join(out, kind))
}

/** Columns, fields and attributes that hold sentences or times, of which only the presence is pinned. */
const VARIABLE = /^(first failure|remarks|Feedback comments|output|message|time|timestamp)$/

/** The files in `out`, the columns and cells of each table, and the fields of JSON and XML files. */
export function gradeFacts(out: string): string[] {
  const files = readdirSync(out, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
  return files.flatMap(({ parentPath, name }) => {
    const path = join(parentPath, name)
    const file = relative(out, path).replaceAll('\\', '/')
    return [file, ...contentFacts(name, readFileSync(path, 'utf8')).map((fact) => `${file}: ${fact}`)]
  })
}

function contentFacts(file: string, text: string): string[] {
  const fact = (place: string, name: string, value: unknown): string =>
    `${place} ${name}${VARIABLE.test(name) ? '' : ` = ${JSON.stringify(value)}`}`
  if (file.endsWith('.csv')) {
    const [head = [], ...rows] = parse(text, { bom: true }) as string[][]
    return rows.flatMap((row) => head.map((name, at) => fact(`${row[0]}, column ${at + 1}`, name, row[at])))
  }
  if (file.endsWith('.xml'))
    return [...text.matchAll(/<(\w+)( [^>]*)>/g)].flatMap(([, element = '', attributes = '']) =>
      [...attributes.matchAll(/(\w+)="([^"]*)"/g)].map(([, name = '', value]) => fact(element, name, value))
    )
  const fields = (place: string, object: object): string[] =>
    Object.entries(object).flatMap(([name, value]) =>
      typeof value === 'object' && value !== null ? fields(`${place}.${name}`, value) : [fact(place, name, value)]
    )
  return file === 'results.json' ? fields('results', JSON.parse(text)) : []
}
