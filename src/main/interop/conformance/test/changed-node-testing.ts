/** Runs the node of examples/typescript inside the test process, unchanged or with patches. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { transformWithOxc } from 'vite'

const ROOT = resolve(import.meta.dirname, '../../../../..')
const SOURCES = ['examples/typescript/node.ts', 'proto/own-node.proto'].map((path) =>
  readFileSync(join(ROOT, path), 'utf8')
)
// Inside the repository, so that the node can import gRPC.
const CACHE = join(ROOT, 'node_modules/.cache/torus-lab/changed-node-testing')

/** A snippet that occurs exactly once in the source and own-node.proto together, and its replacement. */
export type Change = readonly [find: string, put: string]

export interface CustomNode {
  readonly address: string
  /** Resolves when the node has handed off its range and stopped. */
  leave(): Promise<void>
  stop(): void
}

/** Patches for running in this process: the node exports its address, and stops on request, not with the process. */
const GUEST: readonly Change[] = [
  // Short rounds keep tests fast, and a long timeout tolerates a busy machine.
  ['MAX_HOPS] = [200, 1000', 'MAX_HOPS] = [20, 5000'],
  [
    `console.log(\`node \${self.id.toString('hex')} at \${address}\`)
for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => (isLeaving = true))
for (; isMember || !isLeaving; `,
    `let isStopped = false
export const guest = {
  address,
  async leave() {
    isLeaving = true
    await rounds
    guest.stop()
  },
  stop() {
    isStopped = true
    server.forceShutdown()
    for (const client of clients.values()) client.close()
  }
}
const rounds = (async () => { for (; !isStopped && (isMember || !isLeaving); `
  ],
  ['console.error(`to be tried again: ${(error as Error).message}`)', ''],
  [`console.log('left')\nprocess.exit()`, '})()']
]

/** Resolves once the node answers. With a `contact`, it joins that ring soon after. */
export async function startChanged(changes: readonly Change[], contact = ''): Promise<CustomNode> {
  mkdirSync(CACHE, { recursive: true })
  const folder = mkdtempSync(join(CACHE, 'node-'))
  const [source, proto] = [join(folder, 'node.mjs'), join(folder, 'own-node.proto')]
  const args = JSON.stringify(['127.0.0.1:0', contact, proto])
  const texts = [...SOURCES]
  for (const [find, put] of [...GUEST, ['process.argv.slice(2)', args] as const, ...changes]) {
    const count = texts.reduce((sum, text) => sum + text.split(find).length - 1, 0)
    if (count !== 1) throw new Error(`text to change occurs ${count} times: ${find}`)
    for (const [i, text] of texts.entries()) texts[i] = text.split(find).join(put)
  }
  try {
    writeFileSync(source, (await transformWithOxc(texts[0] as string, 'node.ts')).code)
    writeFileSync(proto, texts[1] as string)
    return ((await import(pathToFileURL(source).href)) as { guest: CustomNode }).guest
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
