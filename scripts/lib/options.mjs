/** Reads the options of the project's own scripts. */
import { parseArgs } from 'node:util'

/** Like `parseArgs`, but refuses an option that is given twice instead of taking the last value. */
export function parseOnce(config) {
  const { values, positionals, tokens } = parseArgs({ ...config, tokens: true })
  const names = tokens.filter(({ kind }) => kind === 'option').map(({ name }) => name)
  const twice = names.find((name, at) => names.indexOf(name) < at && config.options[name]?.multiple !== true)
  if (twice !== undefined) throw new Error(`option given twice: --${twice}`)
  return { values, positionals }
}
