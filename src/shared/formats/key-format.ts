/** Detects whether a key file is JSON or CSV, by its extension or else by its first character. */
export function keyFormat(fileName: string, text: string): 'json' | 'csv' {
  if (/\.jsonc?$/i.test(fileName)) return 'json'
  if (/\.(csv|tsv|tab)$/i.test(fileName)) return 'csv'
  return /^\s*[[{]/.test(text) ? 'json' : 'csv'
}
