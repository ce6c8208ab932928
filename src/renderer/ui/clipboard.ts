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
  // The only fallback when a page may not use the Clipboard API.
  const done = document.execCommand('copy')
  area.remove()
  return done
}

/** Rows as CSV with a header line, escaped so that spreadsheets do not reinterpret text. */
export function toCsv(heads: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  return [heads, ...rows].map(csvRow).join('\n')
}
