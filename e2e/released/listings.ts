/**
 * A release's folder lists only the facts that no earlier release had, one file per surface. A release that added nothing to a
 * surface has no file for it.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import releases from './releases.json'
import type { Surface, Surfaces } from './surface'

/** The JSON fields are a TypeScript union, because only the type checker can compare them with the sources. */
export type Listing = Surface | 'json-fields'

const fileOf = (listing: Listing): string => (listing === 'json-fields' ? 'json-fields.ts' : `${listing}.txt`)

/** The facts that the release in `folder` added. */
export function readAdditions(folder: string, listing: Listing): string[] {
  const path = join(folder, fileOf(listing))
  if (!existsSync(path)) return []
  const text = readFileSync(path, 'utf8')
  return text.match(listing === 'json-fields' ? /(?<=^ {2}\| ').*(?='$)/gm : /^.+$/gm) ?? []
}

/** Lists in `folder` those of `facts` that none of the `earlier` folders lists. Returns their number. */
export function writeAdditions(folder: string, listing: Listing, facts: string[], earlier: string[]): number {
  const pinned = new Set(earlier.flatMap((other) => readAdditions(other, listing)))
  const added = [...new Set(facts)].filter((fact) => !pinned.has(fact)).sort()
  if (added.length === 0) return 0
  const lines =
    listing === 'json-fields'
      ? [
          '/** The JSON fields that this release added. Never edit this file. */',
          'export type Added =',
          ...added.map((field) => `  | '${field}'`)
        ]
      : added
  writeFileSync(join(folder, fileOf(listing)), `${lines.join('\n')}\n`)
  return added.length
}

/** The released facts of a surface that `list` no longer returns, each with the release that added it. */
export function missingFacts(surface: Surface, list: Surfaces[Surface]): string[] {
  const pinned: string[] = []
  return Object.entries(releases).flatMap(([version, commit]) => {
    const added = readAdditions(join(import.meta.dirname, commit), surface)
    pinned.push(...added)
    // A later release may give a name to a schema that this one had inline, so the facts are listed anew for each release.
    const facts = new Set(list(pinned))
    return added.filter((fact) => !facts.has(fact)).map((fact) => `${fact}, added in ${version}`)
  })
}
