/** Renders the client lanes of a linearizability violation as HTML. */
import type { LoadViolation } from '../../shared/model/load'
import { clientLanes } from '../../shared/recording/client-lanes'
import { escaped } from '../recorder/exports/page'

/** The CSS that the lanes need in addition to the page's. */
export const LANES_STYLE = `
.lanes{margin:16px 0}.lanes .axis{stroke:var(--line)}.lanes .tick{fill:var(--dim)}
.lanes rect{fill:var(--bg);stroke:var(--accent)}.lanes .wrong{stroke:var(--dead);stroke-width:2.5}
.lanes line.incident{stroke:var(--dead);stroke-dasharray:3 3}.lanes text.incident{fill:var(--dead)}`

/** The lanes as a figure. */
export function lanesOf(violation: LoadViolation): string {
  const { width, height, shapes, description, caption } = clientLanes(violation)
  const elements = shapes.map(({ tag, role, attributes, text = '' }) => {
    const pairs = Object.entries(attributes).map(([name, value]) => `${name}="${value}"`)
    return `<${tag} class="${role}" ${pairs.join(' ')}>${escaped(text)}</${tag}>`
  })
  const svg = `<svg viewBox="0 0 ${width} ${height}" width="${width}" role="img" aria-label="${escaped(description)}">${elements.join('')}</svg>`
  return `<figure class="lanes">${svg}<figcaption class="dim">${escaped(caption)}</figcaption></figure>`
}
