/**
 * While the window shows another ring than the live one, each control is blocked, names the live ring, or returns to it
 * first. The test takes the commands from the palette, and operates each control of the dialogs and panels that they open.
 */
import type { CommandName } from '../../src/shared/api/contract'
import { VIEWER_COMMANDS } from '../../src/shared/api/viewer'
import type { SocketClient } from '../window/client'
import type { LabWindow } from '../window/lab-window'
import { RING_8, idOf, sampleKeys } from '../window/ring'
import { expect, seedLab, test } from '../window/test'
import { type Effect, installProbe } from './command-probe'
import { momentLink, openFile, plainSnapshot, rewindTo } from './shown-ring'

test.use({ seed: { ids: RING_8.ids.slice(0, 4), keys: sampleKeys(5), replicas: 3 } })
const LIVE_RING = { ids: [...RING_8.ids.slice(0, 4), idOf('9000'), idOf('d000')], keys: sampleKeys(9), replicas: 2 }

/** Commands that neither change a ring nor hand one to the user. A command that is not listed counts as an action. */
const READS = new Set([
  ...VIEWER_COMMANDS,
  ...([
    'lesson.list',
    'level.list',
    'scenario.list',
    'scenario.check',
    'snapshot.read',
    'record.kept',
    'record.compare',
    'share.status',
    'fork.run',
    // It only marks the selected key.
    'key.follow'
  ] satisfies CommandName[])
])
const EXPORTS: CommandName[] = ['snapshot.export', 'record.export']

/** Each view prepares itself on the seeded ring, and returns the function that shows it. */
const VIEWS: Record<string, (win: LabWindow, lab: SocketClient) => Promise<() => Promise<void>>> = {
  'the past': async (win, lab) => {
    const link = await momentLink(lab)
    return () => rewindTo(win, link)
  },
  'a plain snapshot': async (win, lab) => {
    const text = await plainSnapshot(lab)
    return () => openFile(win, text)
  },
  'a recording': async (win, lab) => {
    const { atMs: fromMs } = await lab.call('lab.state', {})
    await momentLink(lab)
    const link = await momentLink(lab)
    const { text } = await lab.call('record.export', { format: 'snapshot', fromMs })
    return async () => {
      await openFile(win, text)
      await rewindTo(win, link)
    }
  }
}

/** How an effect breaks the rule. The live run's recording is the shown one unless a file is open. */
function violationsOf({ name, calls, text, isLive }: Effect, isFile: boolean): string[] {
  const usesLiveRing = ({ command, request }: Effect['calls'][number]): boolean =>
    command === 'record.export' || command === 'record.info' ? isFile && request.of === undefined : !READS.has(command)
  const unnamed = isLive || /(live|present) ring/i.test(text) ? [] : calls.filter(usesLiveRing)
  const counts = /live ring of (?!6 nodes and 9 keys)|: (?!6 live nodes, 9 keys)\d+ live nodes|ring keeps 3;/.exec(text)
  return [
    ...unnamed.map(({ command }) => `${name}: sends ${command} without naming the live ring`),
    ...(counts === null ? [] : [`${name}: gives the shown ring's count as the live ring's: ${counts[0]}`])
  ]
}

for (const [view, prepare] of Object.entries(VIEWS))
  test(`in ${view}, no command or control uses the live ring without saying so`, async ({ win, lab }) => {
    // About 250 steps, each of which takes seconds on a busy machine.
    test.setTimeout(900_000)
    const { page } = win
    const show = await prepare(win, lab)
    await seedLab(lab, LIVE_RING)
    await win.expectIdeal(6)
    await installProbe(page, [...READS, ...EXPORTS])
    await show()
    // The banner also says how long ago the moment was.
    const shown = () => page.evaluate(() => document.querySelector('.banner.past b')?.textContent)
    const expected = await shown()
    const restoreView = async (): Promise<void> => {
      if ((await shown()) === expected) return
      await page.evaluate(() => window.probe.closeDialogs())
      if ((await shown()) !== undefined) await win.banner.getByRole('button', { name: 'Return to live' }).click()
      await show()
      await expect.poll(shown).toBe(expected)
    }
    const run = (title: string) => page.evaluate((one) => window.probe.run(one), title)
    const operate = (...path: [string, string]) => page.evaluate((one) => window.probe.operate(...one), path)

    // Some commands need a selection.
    await win.select(RING_8.ids[0] ?? '')
    const effects: (Effect | null)[] = []
    for (const title of await page.evaluate(() => window.probe.commands())) {
      await restoreView()
      const effect = await run(title)
      effects.push(effect)
      for (const label of effect?.controls ?? []) {
        await restoreView()
        const operated = await operate(title, label)
        // An earlier control may have closed the dialog.
        const isClosed = operated === null && effect?.isDialog === true
        effects.push(isClosed ? await run(title).then(() => operate(title, label)) : operated)
      }
    }

    const tried = effects.filter((effect) => effect !== null)
    expect(tried.flatMap((effect) => violationsOf(effect, view !== 'the past'))).toEqual([])
    // The probe has reached the controls that are meant to use the live ring.
    expect(tried.flatMap(({ calls }) => calls.map(({ command }) => command))).toEqual(
      expect.arrayContaining(['settings.set', 'share.start', 'snapshot.export'])
    )
  })
