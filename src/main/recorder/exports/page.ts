/** Building blocks for self-contained HTML pages: the style sheet, a picture of the ring, and tables. */
import { escape } from 'html-escaper'
import { type IdSpace, turnOf, nodeLabel } from '../../../shared/ring/ids'
import { type IsPadding, paddingAmong } from '../../../shared/model/padding'
import type { NodeView } from '../../../shared/model/types'
import { plural } from '../../../shared/util/words'
import { isDown } from '../traces'
import { reportLabel } from './evidence'

/** The fields of a node that pages show. */
export type NodePicture = Pick<NodeView, 'id' | 'address' | 'state' | 'keys' | 'predecessor' | 'successors'>

/** Colours, fonts and tables, for light and dark mode. */
const STYLE = `
:root{color-scheme:light dark;--fg:#1c2128;--dim:#5b6470;--line:#d5dae1;--bg:#fff;--live:#1f7a4d;--dead:#b3261e;--accent:#2458c5}
@media(prefers-color-scheme:dark){:root{--fg:#e6e9ee;--dim:#9aa4b2;--line:#333b46;--bg:#14181d;--live:#58c08a;--dead:#ff8a80;--accent:#8ab4ff}}
body{font:14px/1.5 system-ui,sans-serif;color:var(--fg);background:var(--bg);max-width:960px;margin:32px auto;padding:0 16px}
h1{font-size:20px}h2{font-size:16px;margin-top:32px}table{border-collapse:collapse;width:100%}
th,td{text-align:left;padding:2px 12px 2px 0;border-bottom:1px solid var(--line);vertical-align:top}
td.n,th.n{text-align:right;font-variant-numeric:tabular-nums}code{font:12px ui-monospace,monospace}.dim{color:var(--dim)}
svg{max-width:100%;height:auto}svg text{fill:var(--fg);font:10px ui-monospace,monospace}`

/** A complete page. `body` is inserted without escaping. */
export function pageOf(title: string, body: string, style = ''): string {
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta http-equiv="content-security-policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width"><title>${escaped(title)}</title><style>${STYLE}${style}</style></head>
<body>
${body}
</body></html>
`
}

/** Draws the nodes at their positions, each with the pointer to its first successor. */
export function ringPicture(space: IdSpace, nodes: readonly NodePicture[]): string {
  const [size, middle, radius] = [420, 210, 160]
  const pointOf = (id: string, r = radius): [number, number] => {
    const angle = turnOf(space, id) * 2 * Math.PI
    return [middle + r * Math.sin(angle), middle - r * Math.cos(angle)]
  }
  const byId = new Set(nodes.map(({ id }) => id))
  const links = nodes.flatMap(({ id, successors: [head], state }) => {
    if (head === undefined || !byId.has(head) || isDown(state)) return []
    const [[x1, y1], [x2, y2]] = [pointOf(id), pointOf(head)]
    const isLong = (turnOf(space, head) - turnOf(space, id) + 1) % 1 > 0.5 ? 1 : 0
    return `<path d="M${at(x1)} ${at(y1)}A${radius} ${radius} 0 ${isLong} 1 ${at(x2)} ${at(y2)}" fill="none" stroke="var(--accent)" opacity=".5"/>`
  })
  const dots = nodes.map(({ id, state, keys }) => {
    const [[x, y], [tx, ty]] = [pointOf(id), pointOf(id, radius + 24)]
    const colour = isDown(state) ? 'var(--dead)' : 'var(--live)'
    const label = `${reportLabel(id)}: ${state}, ${plural(keys, 'key')}`
    const dot = `<circle cx="${at(x)}" cy="${at(y)}" r="5" fill="${colour}"><title>${escaped(label)}</title></circle>`
    return `${dot}<text x="${at(tx)}" y="${at(ty)}" text-anchor="middle">${escaped(nodeLabel(id))}</text>`
  })
  return `<svg viewBox="0 0 ${size} ${size}" width="${size}" role="img" aria-label="Ring of ${plural(nodes.length, 'node')}"><circle cx="${middle}" cy="${middle}" r="${radius}" fill="none" stroke="var(--line)"/>${links.join('')}${dots.join('')}</svg>`
}

/** Formats an SVG coordinate. */
export const at = (value: number): string => value.toFixed(1)

/** A table of each node's state and pointers. */
export function nodeTable(
  nodes: readonly NodePicture[],
  isPadding: IsPadding = paddingAmong(new Set(nodes.map(({ id }) => id)))
): string {
  const rows = nodes.map(({ id, address, state, keys, predecessor, successors }) => [
    reportLabel(id),
    address,
    state,
    keys,
    reportLabel(predecessor),
    successors.map((one) => (isPadding(one) ? 'padding' : reportLabel(one))).join(' ')
  ])
  return table(['Node', 'Address', 'State', 'Keys', 'Predecessor', 'Successors'], rows)
}

/** An HTML table. Numeric columns are right-aligned. */
export function table(head: string[], rows: (string | number)[][]): string {
  if (rows.length === 0) return '<p class="dim">None.</p>'
  const isNumber = head.map((_, i) => rows.every((row) => typeof row[i] === 'number'))
  const cell = (tag: 'td' | 'th', value: string | number, i: number): string =>
    `<${tag}${isNumber[i] === true ? ' class="n"' : ''}>${escaped(String(value))}</${tag}>`
  const line = (tag: 'td' | 'th', row: (string | number)[]): string =>
    `<tr>${row.map((value, i) => cell(tag, value, i)).join('')}</tr>`
  return `<table><thead>${line('th', head)}</thead><tbody>${rows.map((row) => line('td', row)).join('')}</tbody></table>`
}

/** Characters that XML forbids even as entities: controls other than tabs and line ends, and lone surrogates. */
const UNWRITABLE = /(?![\t\n\r])\p{Cc}|\p{Cs}|[\ufffe\uffff]/gu

/** Escapes text for HTML or XML. Control characters become `\u` escapes. */
export function escaped(text: string): string {
  return escape(text).replace(UNWRITABLE, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`)
}
