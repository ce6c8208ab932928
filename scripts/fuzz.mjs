// npm run fuzz: runs the fuzz suite with more messages or another seed. The nightly run uses `--messages 1000000`.
import { ensureInstalled } from './lib/install.mjs'
import { parseOnce } from './lib/options.mjs'
import { runScript, runTool } from './lib/project.mjs'

await runScript(async () => {
  const { values } = parseOnce({ options: { messages: { type: 'string' }, seed: { type: 'string' } } })
  for (const [name, text] of Object.entries(values))
    if (!/^\d{1,10}$/.test(text)) throw new Error(`--${name} is not a whole number: ${text}`)
  const { messages, seed = process.env.FUZZ_SEED ?? String(Date.now() % 2 ** 31) } = values
  const env = { ...process.env, FUZZ_SEED: seed, ...(messages === undefined ? {} : { FUZZ_MESSAGES: messages }) }
  await ensureInstalled()
  return (await runTool('vitest/vitest.mjs', ['run', 'e2e/fuzz'], { env })).code
})
