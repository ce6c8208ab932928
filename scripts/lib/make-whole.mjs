import { renameSync, rmSync } from 'node:fs'

/** Creates a file under a temporary name, and renames it once it is complete. `make` resolves like `run`. */
export async function makeWhole(file, make) {
  const part = `${file}.part`
  try {
    const result = await make(part)
    if (result.code === 0) renameSync(part, file)
    return result
  } finally {
    rmSync(part, { force: true })
  }
}
