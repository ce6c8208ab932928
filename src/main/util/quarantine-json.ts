import { existsSync } from 'node:fs'
import { renameOver } from './rename-over.mjs'

/** Renames a damaged JSON file to a free `.bad.json` name, from which its owner can recover it. Returns that path. */
export function quarantineJson(file: string): string {
  let target = file.replace(/\.json$/, '.bad.json')
  for (let i = 2; existsSync(target); i++) target = file.replace(/\.json$/, `.bad-${i}.json`)
  renameOver(file, target)
  return target
}
