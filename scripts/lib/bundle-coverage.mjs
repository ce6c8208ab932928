/** Maps what Node measured in the built bundles, in child processes and their threads, back to the lines of the source. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { mergeProcessCovs } from '@bcoe/v8-coverage'
import { convert } from 'ast-v8-to-istanbul'
import libCoverage from 'istanbul-lib-coverage'
import { parseAstAsync } from 'vite'

/** The measurements of one thread in the bundles. A process that was killed while writing leaves none. */
function scriptsIn(file, bundles) {
  const prefix = `${pathToFileURL(bundles).href}/`
  try {
    return JSON.parse(readFileSync(file, 'utf8')).result.filter(({ url }) => url.startsWith(prefix))
  } catch (error) {
    if (error instanceof SyntaxError) return []
    throw error
  }
}

/**
 * The lines that ran, by source file.
 *
 * @param {string} dumps the folder that NODE_V8_COVERAGE named
 * @param {string} bundles the folder of the bundles and their source maps
 * @returns {Promise<Map<string, Set<number>>>}
 */
export async function linesRunIn(dumps, bundles) {
  let merged = { result: [] }
  for (const name of readdirSync(dumps)) {
    const result = scriptsIn(join(dumps, name), bundles)
    if (result.length > 0) merged = mergeProcessCovs([merged, { result }])
  }
  const lines = new Map()
  for (const coverage of merged.result) {
    const path = fileURLToPath(coverage.url)
    const code = readFileSync(path, 'utf8')
    if (!code.includes('//# sourceMappingURL=')) continue
    const sourceMap = JSON.parse(readFileSync(`${path}.map`, 'utf8'))
    const files = await convert({ code, ast: parseAstAsync(code), wrapperLength: 0, coverage, sourceMap })
    for (const [file, data] of Object.entries(files)) {
      const counts = Object.entries(libCoverage.createFileCoverage(data).getLineCoverage())
      const run = counts.flatMap(([line, count]) => (count > 0 ? [Number(line)] : []))
      lines.set(file, new Set([...(lines.get(file) ?? []), ...run]))
    }
  }
  return lines
}
