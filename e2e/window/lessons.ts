import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../harness/process'

/** The ids of the built-in lessons. */
export const LESSONS = readdirSync(join(ROOT, 'resources/lessons')).flatMap(
  (file) => /^\d+-(.+)\.jsonc$/.exec(file)?.[1] ?? []
)
