/** A fault here aborts the server from within Node's HTTP/2 code, so the node runs in a process of its own. */
import { spawn } from 'node:child_process'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, onTestFinished, test } from 'vitest'
import { RingClient } from '../../rpc/client/client'
import { goAwayAmidCalls, GOAWAY_CODES } from '../../rpc/test/goaway'
import { buildCli } from './built-cli'

/** The operating system may split the bytes into other reads than intended. */
const ATTEMPTS = 5

test('a node survives a GOAWAY with any code that arrives while it has replies to send', async () => {
  const outDir = await buildCli()
  onTestFinished(() => rm(outDir, { recursive: true, force: true }))
  const node = spawn(process.execPath, [join(outDir, 'cli.cjs'), 'node', '--json'], { stdio: 'pipe' })
  onTestFinished(() => void node.kill('SIGKILL'))
  let complaints = ''
  node.stderr.on('data', (chunk) => (complaints += String(chunk)))
  let address = ''
  for await (const line of createInterface(node.stdout)) {
    const printed = JSON.parse(line) as { event: string; address: string }
    if (printed.event !== 'running') continue
    address = printed.address
    break
  }
  const client = new RingClient(address)
  onTestFinished(() => client.close())

  for (const code of GOAWAY_CODES) {
    for (let i = 0; i < ATTEMPTS; i++) await goAwayAmidCalls(Number(address.split(':')[1]), code)
    const reply = await client.get('absent').catch((cause: unknown) => cause)
    expect(reply, `after code ${code}: ${complaints}`).toMatchObject({ found: false })
  }
  expect(complaints).toBe('')
})
