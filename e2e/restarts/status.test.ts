/** When requests keep failing in a ring of processes, `status` says why and exits with 1, at a node and at a lab. */
import { renameSync } from 'node:fs'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { mintToken } from '../../src/main/rpc/security/ring-token'
import { startProgram } from '../harness/process'
import { CLI, type Member, ProcessRing, SECRET } from './process-ring'

const LAB_TOKEN = { TORUS_LAB_TOKEN: 'the-token-of-the-lab-of-this-test' }
const POLL = { interval: 200 }

/** Attaches a lab, and returns its URL. */
async function attach({ address }: Member, token = ''): Promise<string> {
  const args = [CLI, 'attach', address, '--no-open', '--port', '0']
  const lab = startProgram(process.execPath, args, { ...LAB_TOKEN, TORUS_LAB_RING_TOKEN: token })
  onTestFinished(async () => {
    lab.child.kill('SIGKILL')
    await lab.ended
  })
  await lab.prints(/The ring of \S+ has/)
  return (await lab.prints(/http:\/\/127\.0\.0\.1:\d+/))[0]
}

function expectStatus(at: string, code: number, pattern: RegExp): Promise<void> {
  return vi.waitFor(async () => {
    const status = startProgram(process.execPath, [CLI, 'status', '--at', at], LAB_TOKEN)
    expect([await status.ended, status.output()]).toEqual([code, expect.stringMatching(pattern)])
  }, POLL)
}

// Windows can neither suspend a process nor move a folder with open files.
describe.skipIf(process.platform === 'win32')('the status of a ring of processes', () => {
  test('names a disk that refuses writes until it accepts them again', async () => {
    const ring = await ProcessRing.start(2, true)
    const { first } = ring
    const targets = [first.address, await attach(first, mintToken(SECRET, 'observer')), await attach(first)]
    renameSync(first.folder, `${first.folder}.away`)
    await expect(first.call((client) => client.put('key', Buffer.from('value')))).rejects.toMatchObject({
      code: 'unavailable'
    })
    for (const at of targets) await expectStatus(at, 1, /^[^\n]*disk is refusing writes[^]*deleted or moved/i)

    renameSync(`${first.folder}.away`, first.folder)
    for (const at of targets) await expectStatus(at, 0, /^2 nodes · (ring ideal|each names the next)/)
    await ring.write(first)
    await ring.expectWhole()
  })

  test('at a lab without a token names the ranges that wait for suspended nodes', async () => {
    const ring = await ProcessRing.start(5, false)
    await ring.write(ring.first)
    const lab = await attach(ring.first)
    const { nodes } = await ring.first.status()
    const neighbours = ring.members.filter(({ address }) => nodes.slice(0, 2).some((node) => node.address === address))
    for (const member of neighbours) member.signal('SIGSTOP')
    await expectStatus(lab, 1, /^Not all ranges are served · reported by [^]* not served until/)

    for (const member of neighbours) member.signal('SIGCONT')
    await expectStatus(lab, 0, /^5 nodes · ring ideal/)
    await ring.expectWhole()
  })

  test.each([
    ['SIGKILL', 1],
    ['SIGTERM', 0]
  ] as const)('at a lab whose nodes all got %s exits with %i', async (signal, code) => {
    const ring = await ProcessRing.start(2, false)
    const lab = await attach(ring.first, mintToken(SECRET, 'observer'))
    await expectStatus(lab, 0, /^2 nodes · ring ideal/)
    for (const member of ring.members) await member.stop(signal)
    await expectStatus(lab, code, /^No nodes running/)
  })
})
