/** A machine is off for good. Each piece of advice that the product then prints is followed as printed. */
import { describe, expect, test } from 'vitest'
import type { Running } from '../harness/process'
import { goneIn } from '../restarts/process-ring'
import { CAN_RUN, Machines } from './machines'
import { addressOf, idOf, Ring, TEST_OPTIONS } from './ring'

const AT = addressOf(0)
const LOST = 5
const LOST_NODE = `${idOf(LOST).slice(0, 4)} at ${addressOf(LOST)}`
const ALL_WELL = / · each names the next as its successor\n(?![^]*silent)/

/** Six nodes, of which the last is cut off. Resolves once the ring has healed, to the advice of `status`. */
async function withSilentNode(flags: readonly string[] = []) {
  const machines = new Machines(7)
  const ring = new Ring(machines, flags)
  await ring.start(6)
  machines.cutOff(`m${LOST}`)
  const notice = /^5 nodes · .* · 1 still silent\n[^]*at node-5\S+ is still silent\. .* wait for it\. (.*)/
  const [, advice = ''] = await ring.operator.expectStatus(AT, 0, notice)
  return { machines, ring, operator: ring.operator, advice }
}

type Setting = Awaited<ReturnType<typeof withSilentNode>>

/** Restarts two neighbours with their folders, which kills a majority of two ranges. */
async function restartTwo({ machines, ring, operator }: Setting): Promise<Running[]> {
  const lab = await operator.attach(AT, 5)
  await lab.close()
  await machines.killTogether(['m1', 'm2'])
  return [1, 2].map((i) => ring.startNode(i))
}

/** Restarts two neighbours, and waits until `status` and the log of the first name the silent node. */
async function block(setting: Setting): Promise<void> {
  const [first] = await restartTwo(setting)
  const waits = new RegExp(`not served until ${LOST_NODE} answers`)
  await setting.operator.expectStatus(AT, 1, waits)
  await expect.poll(() => first?.output()).toMatch(waits)
}

async function expectRecovery({ operator }: Pick<Setting, 'operator'>): Promise<void> {
  await operator.expectReadable(AT)
  await operator.expectStatus(AT, 0, ALL_WELL)
}

describe.runIf(CAN_RUN)('the advice on a silent node', TEST_OPTIONS, () => {
  test('the `gone` command that status prints ends the wait', async () => {
    const setting = await withSilentNode()
    await setting.machines.kill(`m${LOST}`)
    await block(setting)
    expect(await setting.operator.run([...goneIn(setting.advice), '--confirm'])).toMatchObject({ code: 0 })
    await expectRecovery(setting)
  })

  test('a lab that attaches later lists the node, and declaring it gone ends the wait', async () => {
    const setting = await withSilentNode()
    await setting.machines.kill(`m${LOST}`)
    await block(setting)
    const lab = await setting.operator.attach(AT)
    await lab.untilListed({ id: idOf(LOST), address: addressOf(LOST), state: 'hung' })
    await expect.poll(async () => (await lab.call('lab.state', {})).health.unserved).toContain('declare it gone')
    await lab.call('node.declareGone', { node: idOf(LOST).slice(0, 4), confirm: true })
    await expectRecovery(setting)
  })

  test('the request that the status of a lab prints prevents the wait', async () => {
    const setting = await withSilentNode()
    const { machines, operator } = setting
    await machines.kill(`m${LOST}`)
    const lab = await operator.attach(AT)
    const [, body = '', url = ''] = await operator.expectStatus(lab.url, 0, / · 1 silent\n[^]* POST (\S+) to (\S+)/)
    await lab.post(url, body)
    await operator.expectStatus(lab.url, 0, /^5 nodes · ring ideal(?![^]*silent)/)
    await restartTwo(setting)
    await expectRecovery(setting)
  })

  test('a new node with its id leaves only the wait for its folder, and an attached lab follows it', async () => {
    const setting = await withSilentNode()
    const id = idOf(LOST)
    await setting.machines.kill(`m${LOST}`)
    await block(setting)
    const lab = await setting.operator.attach(AT)
    await lab.untilListed({ id, state: 'hung' })
    setting.ring.startNode(6, { id })
    const [advice] = await setting.operator.expectStatus(AT, 1, /data folders are back.*reconnect node-5.*/)
    expect(await setting.operator.run([...goneIn(advice), '--confirm'])).toMatchObject({ code: 0 })
    await expectRecovery(setting)
    await lab.untilListed({ id, address: addressOf(6), state: 'running' })
    await lab.untilReplicated(6)
  })

  test('a new node with its id ends the wait in a ring of two', async () => {
    const machines = new Machines(3)
    const ring = new Ring(machines)
    const { operator } = ring
    for (const i of [0, 1]) await ring.startNode(i).prints(/Press Ctrl\+C/)
    await operator.expectStatus(AT, 0, /^2 nodes/)
    await operator.write(AT)
    machines.cutOff('m1')
    await machines.kill('m1')
    await operator.expectStatus(AT, 1, /not served until/)
    await ring.startNode(2, { id: idOf(1) }).prints(/has joined the ring/)
    await expectRecovery(ring)
  })

  test.each(['reconnecting', 'restarting'])('%s the node ends the wait', async (how) => {
    const setting = await withSilentNode()
    expect(setting.advice).toContain('Resume, reconnect or stop that node.')
    await block(setting)
    if (how === 'restarting') await setting.machines.kill(`m${LOST}`)
    setting.machines.filter(`m${LOST}`)
    if (how === 'restarting') {
      await setting.operator.expectStatus(AT, 1, /data folders are back.* Start node-5/)
      setting.ring.startNode(LOST)
    }
    await expectRecovery(setting)
  })

  test('with --hashed-ids, which excludes --id, a new node at its address replaces it', async () => {
    const setting = await withSilentNode(['--hashed-ids'])
    await setting.machines.kill(`m${LOST}`)
    setting.ring.startNode(LOST, { machine: 'm6', hasFolder: false })
    await setting.operator.expectStatus(AT, 0, /^6 nodes/)
    await expectRecovery(setting)
  })
})
