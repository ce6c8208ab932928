/** The panels stay current, and an idle ring causes no reads, on every kind of host. */
import { randomUUID } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { mintToken } from '../../src/main/rpc/security/ring-token'
import { type Running, startProgram } from '../harness/process'
import type { SocketClient } from '../window/client'
import { NO_RING, successorsOf } from '../window/ring'
import { expect, seedLab, test } from '../window/test'
import { ACTIONS, atRest, expectNoReads, NODE, passes, SEED } from './actions'
import { expectTruth, LAYOUTS } from './panels'

test.use({ seed: NO_RING, labOf: 'hosts' })

/** The fewest nodes that keep three copies after one has failed. */
const OTHERS = successorsOf(SEED.ids, NODE).slice(0, 3)
const ringOf = (ids: string[]) => ({ ...SEED, ids: ids.toSorted() })

const programs: Running[] = []

test.afterEach(async ({ lab }) => {
  await lab.call('lab.reset', { confirm: true })
  // A node that stops gracefully would wait to hand its keys over.
  for (const { child } of programs) child.kill('SIGKILL')
  await Promise.all(programs.splice(0).map(({ ended }) => ended))
})

const HOSTS = {
  'two threads': async (lab) => {
    await lab.call('settings.set', { threads: 2 })
    await seedLab(lab, ringOf([NODE, ...OTHERS]))
  },
  'a node in its own process': async (lab) => {
    await seedLab(lab, ringOf(OTHERS))
    await lab.call('node.add', { id: NODE, process: true })
  },
  'an attached ring': async (lab) => {
    const [secret, file] = [randomUUID(), test.info().outputPath('secret')]
    writeFileSync(file, secret, { mode: 0o600 })
    const start = async (id: string, ...more: string[]): Promise<string> => {
      const program = startProgram(process.execPath, [
        'out/main/cli.cjs',
        'node',
        '--id',
        id,
        '--observers',
        file,
        ...more
      ])
      programs.push(program)
      return (await program.prints(/127\.0\.0\.1:\d+/))[0]
    }
    const address = await start(NODE)
    await Promise.all(OTHERS.map((id) => start(id, '--join', address)))
    await lab.call('ring.attach', { address, token: mintToken(secret, 'admin') })
    await expect.poll(async () => (await lab.call('lab.state', {})).health).toMatchObject({ level: 'ideal', live: 4 })
    for (const [key, data] of Object.entries(SEED.keys))
      await lab.call('key.put', { key, value: { encoding: 'utf8', data } })
  }
} satisfies Record<string, (lab: SocketClient) => Promise<void>>

/** Checks that the hung node starts no transfers, in a time in which its timers attempt several. */
async function expectNothingSent(lab: SocketClient): Promise<void> {
  const { atMs } = await lab.call('lab.alive', {})
  await passes(lab, 5000)
  const { transfers } = await lab.call('lab.state', {})
  const sent = transfers.filter(({ from }) => from === NODE)
  expect(sent.filter(({ state, startedAtMs }) => state === 'moving' || startedAtMs > atMs)).toEqual([])
}

for (const [host, start] of Object.entries(HOSTS))
  for (const action of ['join', 'crash', 'hang', 'put again'] as const) {
    const tag = action === 'put again' ? ['@served', '@ci'] : ['@served']

    test(`with ${host}, the panels stay current through ${action}`, { tag }, async ({ win, lab, calls }) => {
      const pausesProcess = action === 'hang' && host === 'a node in its own process'
      test.skip(pausesProcess && process.platform === 'win32', 'Windows cannot pause a process')
      await start(lab)
      const watched = LAYOUTS['the Keys table and a key']
      const before = await atRest(lab)
      for (const panel of watched) await panel.open(win)
      await expectTruth(win, watched, before)
      // A read that is still due from the start would hide a missing revision.
      if (action === 'put again') await expectNoReads(lab, calls)

      await ACTIONS[action].run(lab)
      const truth = await atRest(lab)
      await expectTruth(win, watched, truth)
      await expect(win.inspector.getByRole('region', { name: 'Copies' })).toContainText('owner')
      for (const panels of [LAYOUTS['the statistics and a node'], LAYOUTS['the Nodes table and a node’s keys']]) {
        for (const panel of panels) await panel.open(win)
        await expectTruth(win, panels, truth)
      }
      if (action === 'hang') await expectNothingSent(lab)
    })
  }

for (const [host, promise] of [
  ['a node in its own process', 'Nodes in other processes return inside the lab.'],
  ['an attached ring', 'Your ring keeps running, and the lab attaches to it again']
] as const)
  test(`with ${host}, a lesson says how the nodes return, and they do`, { tag: '@served' }, async ({ win, lab }) => {
    await HOSTS[host](lab)
    const { rows, state } = await atRest(lab)
    await win.barButton('Lessons').click()
    await win.button('Start: Hashing on a circle').click()
    await expect(win.page.getByRole('alertdialog')).toContainText(promise)
    await win.button('Begin').click()
    await expect(win.page.getByRole('region', { name: /^Lesson: / })).toContainText('Answer first')
    await win.button('Close the lesson').click()
    await expect(win.messages).toContainText('Your ring is back')
    const back = await atRest(lab)
    expect(back.state.nodes.map(({ process }) => process)).toEqual(
      state.nodes.map(({ process }) => (host === 'an attached ring' ? process : undefined))
    )
    expect(back.rows.map(({ key }) => key)).toEqual(rows.map(({ key }) => key))
  })
