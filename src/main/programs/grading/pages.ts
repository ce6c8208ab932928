/** Writes the grades as pages: one for the class, and one for each student that links to nothing outside its folder. */
import type { LevelResult } from '../../../shared/programs/level-result'
import { plural } from '../../../shared/util/words'
import { escaped, pageOf, table } from '../../recorder/exports/page'
import { titleOf } from '../report'
import { earned, findingsOf, type Graded, outputOf, programText, scoreOf, statusOf } from './graded'
import type { Layout } from './layout'

const STYLE = `pre{white-space:pre-wrap;font:12px/1.5 ui-monospace,monospace}pre,li,h1,dd{overflow-wrap:anywhere}
pre code{font-weight:700}a{color:var(--accent)}dt{margin-top:12px}dd{margin-left:16px}.wide{overflow-x:auto}.failed{color:var(--dead)}
td.n+td:not(.n),th.n+th:not(.n){padding-left:12px}tfoot td{color:var(--dim);border:0}`

const SECTIONS = {
  'needs attention': [
    'Needs attention',
    'These could not be run, or their scores are in doubt. They have no score in a gradebook.'
  ],
  'needs review': ['Needs review', 'These may not be Chord. They keep their scores unless you change them.'],
  graded: ['Remarks', 'These were graded, after a choice or a repair among their files.']
} as const

const verdictOf = ({ outcome, bonus }: LevelResult): string => (bonus && outcome !== 'passed' ? 'not earned' : outcome)
const link = (path: readonly string[], text: string): string =>
  `<a href="${escaped(path.map((part) => encodeURIComponent(Buffer.from(part).toString())).join('/'))}">${escaped(text)}</a>`

/** Escapes a text, and shows `names` in backticks as code. An indented line quotes the program, and stays as it is. */
export const withCode = (text: string): string =>
  escaped(text).replaceAll(/^(?! ).+/gm, (line) => line.replaceAll(/`([^`]+)`/g, '<code>$1</code>'))

export function studentPage(graded: Graded): string {
  const { name, results, recordings } = graded
  const { score, max } = scoreOf(results)
  const status = statusOf(graded)
  const title = `${name}: ${status === 'needs attention' ? status : `${score} of ${max} points`}`
  const findings = findingsOf(graded).map((text) => `<li>${withCode(text)}</li>`)
  const heading = status === 'needs review' ? '<h2>Needs review</h2>' : ''
  const rows = results.map((result) => [titleOf(result), verdictOf(result), result.seed, earned(result)])
  const sections = results.flatMap((result) => {
    const file = recordings.get(result.level)
    const recording =
      file === undefined
        ? ''
        : `<p>Open the ${link([file], 'recording')} with <code>torus-lab ${escaped(file)}</code>.</p>`
    const details = outputOf(result)
    return details === '' ? [] : [`<h2>${escaped(titleOf(result))}</h2><pre>${withCode(details)}</pre>${recording}`]
  })
  const body = [
    `<h1>${escaped(title)}</h1>`,
    `<p>${withCode(programText(graded))}</p>`,
    findings.length === 0 ? '' : `${heading}<ul>${findings.join('')}</ul>`,
    table(['Level', 'Verdict', 'Seed', 'Points'], rows),
    ...sections
  ]
  return pageOf(title, body.join('\n'), STYLE)
}

/** "30 submissions: 26 graded, 3 need attention, 1 needs review". */
export function summaryOf(all: readonly Graded[]): string {
  const counts = (['graded', 'needs attention', 'needs review'] as const).flatMap((status) => {
    const { length } = all.filter((one) => statusOf(one) === status)
    return length === 0 ? [] : [`${length} ${length === 1 ? status : status.replace('needs', 'need')}`]
  })
  return `${plural(all.length, 'submission')}: ${counts.join(', ')}`
}

const FORMAT_NAMES = { canvas: 'Canvas', moodle: 'Moodle', plain: 'plain' } as const

/** "Format: Canvas, 30 students, and 1 other item." */
export function formatLine({ format, doubt, groups }: Layout): string {
  if (doubt !== null)
    return `Format: ambiguous, ${plural(groups.length, 'submission')}. ${doubt}. Check the rows, or choose with --format.`
  const students = groups.filter(({ student }) => format === 'plain' || student !== null).length
  const others = students < groups.length ? `, and ${plural(groups.length - students, 'other item')}` : ''
  return `Format: ${FORMAT_NAMES[format]}, ${plural(students, 'student')}${others}.`
}

const pageLink = ({ name }: Graded): string => link([name, 'index.html'], name)

/** `files` are the other files in the page's folder. `notes` are about the whole class. */
export function classPage(all: readonly Graded[], files: readonly string[], notes: readonly string[]): string {
  const section = (status: keyof typeof SECTIONS): string => {
    const marked = all.filter((one) => statusOf(one) === status && findingsOf(one).length > 0)
    const items = marked.map((one) => [
      `<dt>${pageLink(one)}</dt>`,
      ...findingsOf(one).map((text) => `<dd>${withCode(text)}</dd>`)
    ])
    const [heading, about] = SECTIONS[status]
    return marked.length === 0 ? '' : `<h2>${heading}</h2><p class="dim">${about}</p><dl>${items.flat().join('')}</dl>`
  }
  const body = [
    `<h1>Grades</h1><p>${summaryOf(all)}. Files: ${files.map((file) => link([file], file)).join(', ')}.</p>`,
    ...notes.map((note) => `<p>${escaped(note)}</p>`),
    scoreTable(all),
    section('needs attention'),
    section('needs review'),
    section('graded')
  ]
  return pageOf('Grades', body.join('\n'), STYLE)
}

function scoreTable(all: readonly Graded[]): string {
  const levels = all[0]?.results ?? []
  const heads = levels.map((one) => `<th class="n" title="${escaped(titleOf(one))}">L${one.level}</th>`)
  const rows = all.map((one) => {
    const status = statusOf(one)
    const cell = (result: LevelResult): string =>
      `<td class="n${verdictOf(result) === 'failed' ? ' failed' : ''}">${result.outcome === 'skipped' ? '–' : earned(result)}</td>`
    const score = one.attention === null ? `<b>${scoreOf(one.results).score}</b>` : '–'
    const marks = [
      ...(status === 'graded' ? [] : [`<b>${status}</b>`]),
      ...(one.student?.isLate === true ? ['late'] : [])
    ]
    if (status === 'graded' && one.remarks.length > 0) marks.push('see remarks')
    return `<tr><td>${pageLink(one)}</td><td class="n">${score}</td><td>${marks.join(', ')}</td>${one.results.map(cell).join('')}</tr>`
  })
  const passed = levels.map((_, i) => all.filter(({ results }) => results[i]?.outcome === 'passed').length)
  const head = `<tr><th>Submission</th><th class="n">Score of ${scoreOf(levels).max}</th><th>Marks</th>${heads.join('')}</tr>`
  const foot = `<tr><td colspan="3">Submissions that passed</td>${passed.map((n) => `<td class="n">${n}</td>`).join('')}</tr>`
  return `<div class="wide" role="region" aria-label="Scores" tabindex="0"><table><thead>${head}</thead><tbody>${rows.join('\n')}</tbody><tfoot>${foot}</tfoot></table></div>`
}
