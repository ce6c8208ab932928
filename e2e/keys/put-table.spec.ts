/**
 * The ring stores what the user typed, for each pair of these: what came before, and how the user opens the form,
 * reaches the value, sets a TTL and sends it. No step calls `fill()` or `focus()`, which hide faults of the caret.
 */
import { coveringSubset, pairsOf } from '../../src/main/util/test/covering-subset'
import type { SocketClient } from '../window/client'
import type { LabWindow } from '../window/lab-window'
import { controlsOf, expiring, readContents } from '../window/put-form'
import { RING_8, sampleKeys } from '../window/ring'
import { type Call, expect, test } from '../window/test'

const KEY = 'color'
const SEEDED = 'green'
/** As shortcuts, these letters would add a node and delete a key. */
const VALUE = 'navy and blue'
const TTL_SECONDS = 7200

test.use({ seed: { ids: RING_8.ids, keys: { ...sampleKeys(3), [KEY]: SEEDED }, replicas: 3 } })

type Step = (win: LabWindow) => Promise<void>

const click =
  (control: keyof ReturnType<typeof controlsOf>): Step =>
  (win) =>
    win.clickOn(controlsOf(win)[control])
const press =
  (key: string): Step =>
  (win) =>
    win.page.keyboard.press(key)
const type =
  (text: string): Step =>
  (win) =>
    win.page.keyboard.type(text)
const steps =
  (...all: Step[]): Step =>
  async (win) => {
    for (const step of all) await step(win)
  }

const replaceKey = steps(click('key'), press('ControlOrMeta+a'), type(KEY))
const typeEarlierPut = steps(press('p'), type(KEY), click('value'), type('red'), click('ttl'), type('86400'))
const sendEarlierPut = steps(typeEarlierPut, click('optionsPut'))

const heldCount = async (lab: SocketClient): Promise<number> => (await lab.call('held.list', {})).held.length

const BEFORE: Record<string, (win: LabWindow, lab: SocketClient) => Promise<void>> = {
  nothing: steps(),
  'a stored put': async (win, lab) => {
    await sendEarlierPut(win)
    await expect(win.outcome).toContainText('stored at')
    await expect.poll(async () => (await readContents(lab)).keys[KEY]).toBe(expiring('red'))
  },
  'a pending put': async (win, lab) => {
    await lab.call('fault.set', { faults: [{ kind: 'hold', from: null, to: null, trace: 'request' }] })
    await sendEarlierPut(win)
    await expect.poll(() => heldCount(lab)).toBeGreaterThan(0)
    // The message stays held, and later ones pass.
    await lab.call('fault.clear', {})
  },
  'a failed put': async (win, lab) => {
    await lab.call('fault.set', { faults: [{ kind: 'hold', from: null, to: null, freeze: false, trace: 'request' }] })
    await sendEarlierPut(win)
    await expect(win.inspector.getByRole('region', { name: 'Why it stopped' })).toBeVisible()
    await lab.call('fault.clear', {})
  },
  'a put cancelled with Esc': steps(typeEarlierPut, press('Escape')),
  'a put closed with Cancel': steps(typeEarlierPut, click('cancel'))
}

/** Each way leaves the key in its field. `reach` lists the ways that then lead to the value. */
const FROM_KEY = ['Tab', 'Enter', 'Ctrl Enter', 'the bar’s Put', 'a click']
const OPEN: Record<string, { run: Step; reach: string[] }> = {
  P: { run: steps(press('p'), type(KEY)), reach: FROM_KEY },
  'the bar’s Put': { run: steps(click('barPut'), replaceKey), reach: FROM_KEY },
  'the palette': {
    run: async (win) => {
      await search(win, 'Put a key')
      await expect(controlsOf(win).key).toBeFocused()
      await type(KEY)(win)
    },
    reach: FROM_KEY
  },
  'the key field': { run: replaceKey, reach: ['Tab', 'two Tabs', 'the bar’s Put'] },
  'the arrow': { run: steps(click('arrow'), replaceKey), reach: ['Tab', 'the bar’s Put'] },
  'the key’s Put…': {
    run: async (win) => {
      await search(win, KEY)
      await win.clickOn(win.button('Put…'))
    },
    // The form opens with the key's value, which is selected.
    reach: ['typing']
  }
}

async function search(win: LabWindow, text: string): Promise<void> {
  const palette = win.dialog('Search or run a command')
  await press('ControlOrMeta+k')(win)
  await expect(palette.getByRole('combobox')).toBeFocused()
  await type(text)(win)
  await palette.getByRole('option', { name: new RegExp(`^${text}`) }).click()
}

const SUBMIT = { Enter: press('Enter'), 'Ctrl Enter': press('ControlOrMeta+Enter'), 'the bar’s Put': click('barPut') }
const REACH: Record<string, Step> = {
  ...SUBMIT,
  Tab: press('Tab'),
  'two Tabs': steps(press('Tab'), press('Tab')),
  'a click': click('value'),
  typing: steps()
}
const NO_TTL = 'no TTL'
const SET_TTL: Record<string, Step> = {
  [NO_TTL]: steps(),
  'a TTL by Tab': steps(press('Tab'), type(`${TTL_SECONDS}`)),
  'a TTL by a click': steps(click('ttl'), type(`${TTL_SECONDS}`))
}
const SEND: Record<string, Step> = { ...SUBMIT, 'the options’ Put': click('optionsPut') }

const CASES = Object.keys(BEFORE)
  .flatMap(
    (before) =>
      Object.entries(OPEN).flatMap(([open, opening]) =>
        opening.reach.flatMap((reach) =>
          Object.keys(SET_TTL).flatMap((ttl) => Object.keys(SEND).map((send) => ({ before, open, reach, ttl, send })))
        )
      )
    // put-form.spec.ts covers the expiry that such a form starts from.
  )
  .filter(({ before, open }) => before !== 'a stored put' || open !== 'the key’s Put…')

type Case = (typeof CASES)[number]

const titleOf = ({ open, reach, ttl, send }: Case): string =>
  `open by ${open}, reach the value by ${reach}, set ${ttl}, send by ${send}`

async function expectStored(
  { before, open, reach, ttl, send }: Case,
  win: LabWindow,
  lab: SocketClient,
  calls: Call[]
): Promise<void> {
  const { nodes, keys } = await readContents(lab)
  const earlierCalls = calls.length
  await BEFORE[before]?.(win, lab)
  await OPEN[open]?.run(win)
  await REACH[reach]?.(win)
  await type(VALUE)(win)
  await SET_TTL[ttl]?.(win)
  await SEND[send]?.(win)
  const stored = ttl === NO_TTL ? VALUE : expiring(VALUE)
  await expect.poll(() => readContents(lab)).toEqual({ nodes, keys: { ...keys, [KEY]: stored } })
  // The next case must not see this reply.
  const sent = {
    key: KEY,
    value: { encoding: 'utf8', data: VALUE },
    ...(ttl === NO_TTL ? {} : { ttlSeconds: TTL_SECONDS })
  }
  await expect
    .poll(() => calls.slice(earlierCalls).map(({ request }) => request))
    .toContainEqual(expect.objectContaining(sent))
  await expect(controlsOf(win).options).toBeHidden()
}

/** Leaves the request bar and restores the key, so that a case cannot pass on the value of the one before it. */
async function startOver(win: LabWindow, lab: SocketClient): Promise<void> {
  await win.page.evaluate(() => (document.activeElement as HTMLElement).blur())
  await lab.call('key.put', { key: KEY, value: { encoding: 'utf8', data: SEEDED } })
  await expect.poll(async () => (await readContents(lab)).keys[KEY]).toBe(SEEDED)
}

/** These need an unused form, or leave a request on the ring. The other cases share a ring and a window. */
const NEEDS_OWN_RING = ['nothing', 'a pending put']

for (const [before, cases] of Map.groupBy(coveringSubset(CASES, pairsOf), (one) => one.before))
  if (NEEDS_OWN_RING.includes(before))
    for (const one of cases)
      test(`after ${before}: ${titleOf(one)}`, ({ win, lab, calls }) => expectStored(one, win, lab, calls))
  else
    test(`after ${before}: each way to put`, async ({ win, lab, calls }) => {
      test.setTimeout(cases.length * test.info().timeout)
      for (const one of cases)
        await test.step(titleOf(one), async () => {
          await expectStored(one, win, lab, calls)
          await startOver(win, lab)
        })
    })
