/** What an operator sees while ranges of a running ring wait for data folders, and what ends the wait. */
import { describe, expect, test } from 'vitest'
import { isReady, type Member, ProcessRing, runCli } from './process-ring'

/** Four nodes with keys in their folders, of which only the first still runs. */
async function withoutMajority() {
  const ring = await ProcessRing.start(4, true)
  const [survivor, ...killed] = ring.members as [Member, Member, Member, Member]
  await ring.write(survivor)
  // None of them may see another die.
  for (const member of killed) member.signal('SIGSTOP')
  await Promise.all(killed.map((member) => member.stop('SIGKILL')))
  const addresses = killed.map(({ address }) => address).sort()
  const advice = `Start ${addresses.join(', ')}.`
  await expect.poll(() => survivor.log).toContain(advice)
  return { ring, survivor, killed, advice, at: ['--at', survivor.address] }
}

// Windows has no SIGINT for a child process, and cannot suspend one.
describe.skipIf(process.platform === 'win32')('a ring of processes that has lost a majority', () => {
  test('names every folder to start, and serves every key once they are back one at a time', async () => {
    const { ring, survivor, killed, advice, at } = await withoutMajority()
    const refusal = { code: 1, output: expect.stringContaining(advice) }
    expect(await runCli('status', ...at)).toEqual(refusal)
    expect(await runCli('get', 'key-1-0', ...at)).toEqual(refusal)
    for (const member of killed) {
      await member.start()
      await expect.poll(() => isReady(member)).toBe(true)
    }
    // `read` retries a failure, but not a wrong answer.
    expect(await ring.read(survivor)).toEqual(ring.written)
    await ring.expectWhole()
    const logs = ring.members.map(({ log }) => log).join()
    expect(logs).toContain('its records were recovered from the data folders')
    expect(logs).not.toContain('may be lost')
  })

  test('tells a script that a node which has returned is waiting', async () => {
    const { killed } = await withoutMajority()
    const [first] = killed
    await first.start([...first.args, '--json'])
    await expect.poll(() => first.log).toMatch(/^\{"event":"waiting",.*"missing":\[/m)
    const dead = first.log.match(/^\{"event":"peer-dead",.*?"peer":"\w+"/gm) ?? []
    expect(dead).toEqual([...new Set(dead)])
  })

  test('serves again after `gone`, which says what may be lost', async () => {
    const { ring, survivor, killed, at } = await withoutMajority()
    const [lost, ...others] = killed
    const gone = ['gone', lost.address, ...at]
    expect(await runCli(...gone)).toEqual({
      code: 2,
      output: expect.stringContaining('only this folder holds will be lost')
    })
    expect(await runCli(...gone, '--confirm')).toMatchObject({ code: 0 })
    for (const member of others) await member.start()
    expect(await ring.read(survivor)).toEqual(ring.written)
  })

  test('keeps the keys of a waiting node that is stopped', async () => {
    const { ring, survivor } = await withoutMajority()
    await survivor.stop('SIGINT')
    expect(await survivor.ended).toBe(0)
    expect(survivor.log).toContain('The next restart of the ring will wait for this data folder.')
    for (const member of ring.members) await member.start()
    expect(await ring.read(survivor)).toEqual(ring.written)
  })
})
