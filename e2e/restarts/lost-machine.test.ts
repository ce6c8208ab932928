/** The way back from a machine that is lost for good. A suspended process stands in for it. */
import { describe, expect, test } from 'vitest'
import { goneIn, type Member, ProcessRing, runCli } from './process-ring'

// Windows cannot suspend a process.
describe.skipIf(process.platform === 'win32')('after the loss of', () => {
  test.for([true, false])('a machine, `gone` ends the wait at every node (with folders: %s)', async (hasFolders) => {
    const ring = await ProcessRing.start(4, hasFolders)
    const [a, b, c, lost] = ring.members as [Member, Member, Member, Member]
    await ring.write(a)
    lost.signal('SIGSTOP')
    await ring.settled([a, b, c])
    const silent = async () => (await a.status()).silent?.map(({ address }) => address)
    await expect.poll(silent).toEqual([lost.address])

    const gone = ['gone', lost.address, '--at', a.address]
    expect(await runCli(...gone)).toEqual({ code: 2, output: expect.stringContaining('stop that node first') })
    expect(await silent()).toEqual([lost.address])
    expect(await runCli(...gone, '--confirm')).toMatchObject({ code: 0 })
    await expect.poll(() => a.status()).toMatchObject({ ok: true, silent: [], absent: [] })

    // Its replacement has the same id.
    await lost.stop('SIGKILL')
    lost.loseFolder()
    await lost.start()
    await ring.expectWhole()
  })

  test('the first machine, one node starts without --join', async () => {
    const ring = await ProcessRing.start(3, true)
    const [lost, b, c] = ring.members as [Member, Member, Member]
    await ring.write(lost)
    await Promise.all(ring.members.map((member) => member.stop('SIGKILL')))
    await expect(b.start()).rejects.toThrow('If it is lost and no other node runs, start one node without --join.')

    await b.start(b.args.slice(0, b.args.indexOf('--join')))
    await c.start()
    await expect.poll(() => b.log).toContain(`gone ${lost.address}`)
    expect(await runCli(...goneIn(b.log), '--confirm')).toMatchObject({ code: 0 })
    await ring.settled([b, c])
    expect(await ring.read(c)).toEqual(ring.written)
  })
})
