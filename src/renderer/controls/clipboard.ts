import { csvRow } from '../../shared/formats/csv'

/** Puts text on the clipboard; false when the browser refuses. */
export async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text)
    return true
  } catch {
    return copyBySelection(text)
  }
}

function copyBySelection(text: string): boolean {
  const area = document.createElement('textarea')
  area.value = text
  area.className = 'unseen'
  document.body.append(area)
  area.select()
  // The only way left where a page may not use the clipboard.
  const done = document.execCommand('copy')
  area.remove()
  return done
}

/** Rows as CSV, with a line of heads, as spreadsheets take them without making something else of a text. */
export function toCsv(heads: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  return [heads, ...rows].map(csvRow).join('\n')
}
