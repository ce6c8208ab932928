/** The files that releases stored. Each folder of `e2e/released` is named for the release that wrote it. */
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const FOLDER = fileURLToPath(new URL('../../../../e2e/released', import.meta.url))

/** The path of a stored file, such as `0.3.0/snapshot.torus.json`. Copy it before anything may write to it. */
export const releasedPath = (...path: string[]): string => join(FOLDER, ...path)

/** The releases that have this file or folder, oldest first. */
export const releasesWith = (path: string): string[] =>
  readdirSync(FOLDER)
    .filter((version) => /^\d/.test(version) && existsSync(releasedPath(version, path)))
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
