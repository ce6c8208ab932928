/** A slip in a path or an address changes nothing. */
import { describe, expect, test } from 'vitest'
import { goneIn, type Member, ProcessRing, runCli } from './process-ring'

const REFUSAL = 'nothing was changed: the data folder belongs to another ring'

// Windows has no SIGINT for a child process.
describe.skipIf(process.platform === 'win32')('a mistyped', () => {
  test('--join leaves both rings as they are', async () => {
    const [ring, other] = [await ProcessRing.start(1, true), await ProcessRing.start(1, true)]
    await other.write(other.first)
    for (const _round of [1, 2]) await ring.write(ring.first)
    await ring.first.stop('SIGKILL')

    await expect(ring.first.start([...ring.first.args, '--join', other.first.address])).rejects.toThrow(
      /Check this node's --join and --data, and the --data and user of .* --change-ring/
    )
    expect(await ring.first.ended).toBe(2)
    await ring.first.start()
    for (const one of [ring, other]) await one.expectWhole()
  })

  test('--data of the first node takes no folder out of its ring, not even an empty one', async () => {
    const ring = await ProcessRing.start(3, true)
    const [a, b, c] = ring.members as [Member, Member, Member]
    await ring.write(a)
    for (const member of ring.members) await member.stop('SIGINT')
    expect(b.log).not.toContain('will wait for this data folder')
    expect(c.log).toContain('The next restart of the ring will wait for this data folder.')

    await a.start(a.argsWith(`${a.folder}-mistyped`))
    for (const member of [b, c]) await expect(member.start()).rejects.toThrow(REFUSAL)
    await a.stop('SIGINT')
    for (const member of ring.members) await member.start()
    await ring.expectWhole()
  })

  test('--data that leaves a node with two folders costs no key', async () => {
    const ring = await ProcessRing.start(3, true)
    const [a, b, c] = ring.members as [Member, Member, Member]
    const mistyped = b.argsWith(`${b.folder}-mistyped`)
    await b.stop('SIGKILL')
    await ring.settled([a, c])
    await b.start(mistyped)
    await ring.settled()
    await ring.write(a)
    for (const member of [a, c, b]) await member.stop('SIGINT')
    for (const member of [a, c]) await member.start()
    await expect
      .poll(() => a.log)
      .toContain(`${b.address} had several folders: run that node with the one that it had when`)
    // Until `a` has heard from `c`, its command has a placeholder.
    await expect.poll(() => goneIn(a.log)).toContain(b.address)

    const gone = [...goneIn(a.log), '--confirm']
    expect(await runCli(...gone)).toEqual({ code: 2, output: expect.stringMatching(/2 folders are missing.*--all/) })
    await b.start(mistyped)
    expect(await runCli(...gone)).toMatchObject({ code: 0 })
    await ring.expectWhole()
  })
})

test('an empty folder that was always alone joins another ring', async () => {
  const [{ first: alone }, ring] = [await ProcessRing.start(1, true), await ProcessRing.start(1, true)]
  await alone.stop('SIGKILL')
  await alone.start([...alone.args, '--join', ring.first.address])
  expect(alone.log).toContain('this node moves to that ring')
  await ring.settled([ring.first, alone])
})

test.skipIf(process.platform === 'win32')('a new folder belongs to its ring before its node serves', async () => {
  const [ring, other] = [await ProcessRing.start(5, true), await ProcessRing.start(2, true)]
  const [foreignNode, added] = other.members as [Member, Member]
  await added.stop('SIGINT')
  added.loseFolder()
  const { nodes } = await ring.first.status()
  const inOrder = nodes.map(({ address }) => ring.members.find((member) => member.address === address)!)
  // The new node's range has no majority without these two.
  for (const member of inOrder.slice(1, 3)) member.signal('SIGSTOP')
  const id = (BigInt(`0x${nodes[0]!.id}`) - 1n).toString(16).padStart(40, '0')
  const args = [...added.args.slice(0, added.args.indexOf('--join')), '--id', id]
  await added.start([...args, '--join', inOrder[0]!.address])
  expect(added.log).not.toContain('has joined the ring')
  await added.stop('SIGKILL')
  await expect(added.start([...args, '--join', foreignNode.address])).rejects.toThrow(REFUSAL)
})
