/** Whether a file of keys is JSON or a table: by its name, and where that says nothing by how it begins. */
export function keyFormat(fileName: string, text: string): 'json' | 'csv' {
  if (/\.jsonc?$/i.test(fileName)) return 'json'
  if (/\.(csv|tsv|tab)$/i.test(fileName)) return 'csv'
  return /^\s*[[{]/.test(text) ? 'json' : 'csv'
}
