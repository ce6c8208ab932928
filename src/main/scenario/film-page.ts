/** Renders a film as HTML that shows one frame at a time, selected by mouse or arrow keys, without JavaScript. */
import type { IdSpace } from '../../shared/ring/ids'
import { escaped, nodeTable, ringPicture } from '../recorder/exports/page'
import type { Frame } from './film'

/** The CSS that a film needs in addition to the page's. */
export const FILM_STYLE = `
.film>input{margin:0 1px;accent-color:var(--accent)}.film>input:last-of-type{accent-color:var(--dead)}.film>div{display:none}
.film>input:focus-visible{outline:2px solid var(--accent)}.film p{margin:8px 0}`

/** The film, opened at its last frame. `name` must be unique on the page. */
export function filmOf(frames: readonly Frame[], space: IdSpace, name: string): string {
  const moments = frames.map(({ atMs, step, caption, condition, nodes }, i) => {
    const words = `${(atMs / 1000).toFixed(2)} s, ${step === 0 ? 'before the first step' : `step ${step}`}`
    const isLast = i === frames.length - 1
    const input = `<input type="radio" name="${name}" id="${name}-${i}" aria-label="${words}" title="${words}"${isLast ? ' checked' : ''}>`
    const text = `<p><b>${words}${isLast ? ': failed here' : ''}</b> ${escaped(caption)}<br>${escaped(condition)}</p>`
    return { input, div: `<div id="${name}-${i}-ring">${text}${ringPicture(space, nodes)}${nodeTable(nodes)}</div>` }
  })
  const shown = frames.map((_, i) => `#${name}-${i}:checked~#${name}-${i}-ring`).join(',')
  const inputs = moments.map(({ input }) => input).join('')
  const rings = moments.map(({ div }) => div).join('\n')
  return `<style>${shown}{display:block}</style><div class="film" role="group" aria-label="Moments">${inputs}${rings}</div>`
}
