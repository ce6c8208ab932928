/** During a migration in slow motion, the ring, the close-up, the Keys table and the key's panel name one owner. */
import { hashId } from '../window/ring'
import { expect, test } from '../window/test'
import { ACTIONS, atRest, KEY, NEXT, NODE, openSnapshot, SEED } from './actions'

test.use({ seed: SEED })

/** Records the owners that the page names, after each change. It runs in the page. */
function recordOwners(key: string): string[][] {
  const frames: string[][] = []
  const texts = (selector: string): string[] => [...document.querySelectorAll(selector)].map((one) => one.textContent)
  const record = (): void => {
    const row = [...document.querySelectorAll('.data-row')].find((one) => one.textContent.startsWith(key))
    const claims = /(\w{4}) (?:still |now )?owns (?:the range|the key now|it\b)|has no working owner/g
    const named = [
      row?.children[2]?.textContent,
      texts('.facts dd')[1],
      ...texts('svg text').filter((text) => /^owner \w{4}$/.test(text)),
      ...texts('.replicas li').filter((text) => text.includes('owner')),
      ...[...document.body.innerText.matchAll(claims)].map(([, node]) => node)
    ]
    frames.push([...new Set(named.map((text = '') => /[0-9a-f]{4}/.exec(text)?.[0] ?? 'none'))])
  }
  record()
  new MutationObserver(record).observe(document.body, { subtree: true, childList: true, characterData: true })
  return frames
}

const OWNERS = { join: [NODE, hashId(KEY)], crash: [NODE, 'none', NEXT], leave: [NODE, NEXT] }

for (const action of ['join', 'crash', 'leave'] as const)
  test(`no frame of a ${action} names two owners`, { tag: action === 'join' ? ['@ci'] : [] }, async ({ win, lab }) => {
    await atRest(lab)
    await win.showTab('Keys')
    await win.rows('Keys').filter({ hasText: KEY }).click()
    await expect(win.inspector.getByRole('region', { name: 'Path' })).toBeVisible()
    await expect(win.inspector.getByRole('region', { name: 'Copies' })).toBeVisible()
    const recorded = await win.page.evaluateHandle(recordOwners, KEY)
    await lab.call('clock.slow', { automatic: true, paced: true, messageMs: 200 })
    const closeUp = win.page.getByTestId('live-close-up')
    await Promise.all([ACTIONS[action].run(lab), expect(closeUp).toBeVisible()])
    await expect(closeUp).toBeHidden()

    const frames = (await recorded.jsonValue()).map((owners) => owners.join(' and '))
    expect(frames.filter((one, i) => one !== frames[i - 1])).toEqual(OWNERS[action].map((id) => id.slice(0, 4)))
  })

test.describe('with one copy', () => {
  test.use({ seed: { ...SEED, replicas: 1 } })

  test('the Keys tab of a joining node counts the keys that it holds before it owns them', async ({ win, lab }) => {
    await atRest(lab)
    const joiner = hashId(KEY)
    await lab.call('clock.slow', { automatic: true, paced: true, messageMs: 500 })
    await lab.call('break.set', { when: { message: 'push' }, hold: false })
    // The join stays paused, so its call fails when the test ends.
    void ACTIONS.join.run(lab).catch(() => undefined)
    const heldAtPause = async () => {
      await expect.poll(async () => (await lab.call('lab.state', {})).clock.paused).toBe(true)
      return (await lab.call('key.list', {})).rows.filter(({ holders }) => holders.includes(joiner)).length
    }
    while ((await heldAtPause()) === 0) await lab.call('clock.next', {})
    expect((await lab.call('lab.state', {})).nodes.find(({ id }) => id === joiner)?.keys).toBe(0)
    await win.select(joiner)
    await expect(win.inspector.getByRole('tab', { name: 'Keys' })).toHaveText(`Keys${await heldAtPause()}`)

    await openSnapshot(win, lab)
    await win.select(joiner)
    await expect(win.inspector.getByRole('tab', { name: 'Keys' })).toHaveText(`Keys${await heldAtPause()}`)
  })
})

for (const replicas of [1, 3])
  test.describe(`with replicas = ${replicas}`, () => {
    test.use({ seed: { ...SEED, replicas } })

    test('the Keys tab of a leaving node never says that it owns none of the keys that it lists', async ({
      win,
      lab
    }) => {
      await atRest(lab)
      await win.select(NODE)
      await win.inspector.getByRole('tab', { name: 'Keys' }).click()
      await expect(win.inspector).toContainText(KEY)
      const recorded = await win.page.evaluateHandle(() => {
        const frames: string[] = []
        const record = () => frames.push(document.querySelector('.keys-tab')?.textContent ?? '')
        new MutationObserver(record).observe(document.body, { subtree: true, childList: true, characterData: true })
        return frames
      })
      await lab.call('clock.slow', { automatic: true, paced: true, messageMs: 200 })
      const closeUp = win.page.getByTestId('live-close-up')
      await Promise.all([ACTIONS.leave.run(lab), expect(closeUp).toBeVisible()])
      await expect(closeUp).toBeHidden()
      const frames = await recorded.jsonValue()
      expect(frames).toContainEqual(expect.stringContaining('Going to'))
      expect(frames.filter((text) => /Owns 0 keys.*owner/.test(text))).toEqual([])
    })
  })
