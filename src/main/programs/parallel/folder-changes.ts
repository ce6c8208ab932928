/** Detects a program that writes files into its own folder. */
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** Whether the folder or one of its entries was modified after a Unix time, in ms. */
export function hasChangedSince(folder: string, atMs: number): boolean {
  try {
    const names = ['.', ...readdirSync(folder).filter((name) => name !== '__pycache__')]
    return names.some((name) => statSync(join(folder, name)).mtimeMs > atMs)
  } catch {
    // An entry was removed meanwhile.
    return true
  }
}
