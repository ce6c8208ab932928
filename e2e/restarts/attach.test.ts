/** `attach` shows another ring, so it leaves the user's saved ring alone. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { mintToken } from '../../src/main/rpc/security/ring-token'
import { startProgram } from '../harness/process'
import { CLI, ProcessRing, SECRET } from './process-ring'

const TOKEN = 'the-token-of-the-lab-of-this-test'

test('with saving turned on, an attached lab adds a node, and its resets keep the saved ring', async () => {
  const config = mkdtempSync(join(tmpdir(), 'torus-lab-attach-'))
  onTestFinished(() => rmSync(config, { recursive: true, force: true }))
  const env = { XDG_CONFIG_HOME: config, TORUS_LAB_TOKEN: TOKEN, TORUS_LAB_RING_TOKEN: mintToken(SECRET, 'admin') }

  /** Runs a lab until it has answered the commands. */
  async function run(args: string[], ...commands: [string, object][]): Promise<void> {
    const lab = startProgram(process.execPath, [CLI, ...args, '--no-open'], env)
    try {
      const [url] = await lab.prints(/http:\/\/127\.0\.0\.1:\d+/)
      await lab.prints(/nodes are running|The ring of/)
      for (const [command, request] of commands) {
        const headers = { authorization: `Bearer ${TOKEN}` }
        const reply = await fetch(`${url}/api/lab/${command}`, {
          method: 'POST',
          headers,
          body: JSON.stringify(request)
        })
        expect(reply.status, await reply.text()).toBe(200)
      }
    } finally {
      lab.child.kill()
      await lab.ended
    }
  }

  const serve = ['serve', '--nodes', '2', '--sample-keys', '5']
  await run(serve, ['settings.set', { keepData: true }])
  await run(serve)
  const folders = () => readdirSync(join(config, 'torus-lab/data/nodes'))
  const saved = folders()
  expect(saved).toHaveLength(2)

  const { first } = await ProcessRing.start(1, false)
  const reset: [string, object] = ['lab.reset', { confirm: true }]
  await run(['attach', first.address], ['node.add', {}], reset, reset)
  expect(folders()).toEqual(saved)
})
