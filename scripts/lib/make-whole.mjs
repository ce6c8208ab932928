import { rmSync } from 'node:fs'
import { renameOver } from '../../src/main/util/rename-over.mjs'

/** Creates a file under a temporary name, and renames it once it is complete. `make` resolves like `run`. */
export async function makeWhole(file, make) {
  const part = `${file}.part`
  try {
    const result = await make(part)
    if (result.code === 0) renameOver(part, file)
    return result
  } finally {
    rmSync(part, { force: true })
  }
}
