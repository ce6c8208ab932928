/** What the captions, the histories and the status say about real rings. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { buildCli } from '../../src/main/cli/test/built-cli'
import { InlineHost } from '../../src/main/host/inline-host'
import { createLab, type CreateLabOptions } from '../../src/main/lab/create-lab'
import type { Lab } from '../../src/main/lab/lab'
import { ok, PROTO_DIR, settled, virtualLab } from '../../src/main/lab/test/testing'
import { historyOf } from '../../src/renderer/features/inspector/explain/key-history'
import type { Recorded } from '../../src/shared/model/events'
import { paddingIn } from '../../src/shared/model/padding'
import { eventsOfRing } from '../../src/shared/model/ring-start'
import { type Id, nodeLabel } from '../../src/shared/ring/ids'
import { summaryCaption } from '../../src/shared/summary/caption'
import { NO_SUMMARIES, summariesAfter, summariesOfTail } from '../../src/shared/summary/fold'
import { eventWords } from '../../src/shared/wording/events'

const KEY = 'colour'
const put = (lab: Lab) => ok(lab, 'key.put', { key: KEY, value: { encoding: 'utf8', data: 'blue' } })

function logOf(lab: Lab): readonly Recorded[] {
  lab.model.flush()
  return eventsOfRing(lab.model.record.timeline(5000).events, lab.model.state().ring)
}

const captionsOf = (lab: Lab): string[] =>
  summariesAfter(NO_SUMMARIES, logOf(lab)).all.map((one) => summaryCaption(one).what)

/** The key's history, with one line for each node of a step. */
async function keyHistoryOf(lab: Lab, log = logOf(lab)) {
  const history = await ok(lab, 'key.history', { key: KEY })
  const { id, owner, holders } = history.row!
  const steps = historyOf(history, id, log, lab.model.state().nodes)
  const lines = steps.flatMap(({ nodes, text }) => nodes.map((node) => `${nodeLabel(node)} ${text}`))
  return { owner, holders, lines }
}

function memoryLab(options: Parameters<typeof virtualLab>[0] = {}) {
  const lab = virtualLab(options)
  onTestFinished(() => lab.close())
  return lab
}

describe('a ring with a data folder', () => {
  /** A running ring with the key, and a function that stops its lab and opens the folder in a new one. */
  async function savedRing(more: Partial<CreateLabOptions> = {}) {
    const dataDir = mkdtempSync(join(tmpdir(), 'torus-lab-histories-'))
    const open = () =>
      createLab({ connect: (options) => new InlineHost(options), protoDir: PROTO_DIR, dataDir, replicas: 3, ...more })
    let lab = open()
    onTestFinished(async () => {
      await lab.close()
      rmSync(dataDir, { recursive: true, force: true })
    })
    await ok(lab, 'lab.start', { count: 4, sampleKeys: 30 })
    await settled(lab, 4)
    await put(lab)
    await vi.waitFor(async () => expect((await keyHistoryOf(lab)).holders).toHaveLength(3))
    const reopen = async (): Promise<Lab> => {
      await lab.close()
      lab = open()
      await ok(lab, 'lab.reopen', {})
      return lab
    }
    return { lab, reopen }
  }

  async function expectReadFromDisk(lab: Lab, holders: readonly Id[], log?: Recorded[]): Promise<void> {
    const { lines } = await keyHistoryOf(lab, log)
    expect(lines).toEqual(expect.arrayContaining(holders.map((node) => `${nodeLabel(node)} read from disk`)))
    expect(lines.join()).not.toContain('written')
  }

  test('has no caption when it returns, and its keys are read from disk', async () => {
    const saved = await savedRing()
    const { holders, lines } = await keyHistoryOf(saved.lab)
    expect(lines.join()).toMatch(/^\w+ written here,(?!.*disk)/)
    const lab = await saved.reopen()
    await settled(lab, 4)
    expect(captionsOf(lab)).toEqual([])
    expect(
      summariesOfTail(logOf(lab).slice(3), lab.model.state().ring, []).all,
      'a log that has dropped the start'
    ).toEqual([])
    await expectReadFromDisk(lab, holders)
    await expectReadFromDisk(lab, holders, [])
  })

  test('has no caption after a lesson, and its keys are read from disk', async () => {
    const { lab } = await savedRing()
    const { holders } = await keyHistoryOf(lab)
    await ok(lab, 'lab.reset', { confirm: true, aside: true })
    await ok(lab, 'lab.start', { count: 2 })
    await ok(lab, 'lab.reopen', {})
    await settled(lab, 4)
    expect(captionsOf(lab)).toEqual([])
    await expectReadFromDisk(lab, holders)
  })

  test('gives a node that the user adds right after the start its own caption', async () => {
    const lab = await (await savedRing()).reopen()
    const { node } = await ok(lab, 'node.add', {})
    await settled(lab, 5)
    expect(captionsOf(lab)).toEqual([`${nodeLabel(node.id)} joined.`])
    expect(summariesOfTail(logOf(lab).slice(3), lab.model.state().ring, []).all).toHaveLength(1)
  })

  test('says that a restarted node read its copy from disk', async () => {
    const { lab } = await savedRing()
    const { owner } = await keyHistoryOf(lab)
    await ok(lab, 'node.crash', { node: owner })
    await settled(lab, 3)
    await ok(lab, 'node.restart', { node: owner })
    await settled(lab, 4)
    const own = (await keyHistoryOf(lab)).lines.filter((line) => line.startsWith(nodeLabel(owner)))
    // It may then hand the copy to the current owner, and get it back with the range.
    expect(own.slice(0, 3).map((line) => line.slice(5).split(',')[0])).toEqual([
      'written here',
      'lost with this node',
      'read from disk'
    ])
    expect(captionsOf(lab).at(-1)).toBe(`${nodeLabel(owner)} joined.`)
  })

  test('says the same of a node in its own process', async () => {
    const outDir = await buildCli()
    onTestFinished(() => rmSync(outDir, { recursive: true, force: true }))
    const { lab } = await savedRing({ program: { command: process.execPath, args: [join(outDir, 'cli.cjs')] } })
    const { id } = (await ok(lab, 'key.history', { key: KEY })).row!
    const own = async () =>
      (await keyHistoryOf(lab)).lines.filter((line) => line.startsWith(nodeLabel(id))).map((line) => line.slice(5))
    await ok(lab, 'node.add', { id, process: true })
    await settled(lab, 5)
    await ok(lab, 'node.crash', { node: id })
    await settled(lab, 4)
    await ok(lab, 'node.restart', { node: id })
    await vi.waitFor(async () =>
      expect((await own()).slice(0, 3)).toEqual([
        expect.stringMatching(/^copied here from \w+ \(join\)$/),
        expect.stringMatching(/^lost with this node/),
        'read from disk'
      ])
    )
  })
})

test('a repair explains the copy that it made, but not the copies of a later put', async () => {
  const lab = memoryLab({ replicas: 3 })
  await ok(lab, 'lab.start', { count: 6 })
  await settled(lab, 6)
  await put(lab)
  await lab.time.pass(1000)
  const { owner, holders } = await keyHistoryOf(lab)
  await ok(lab, 'node.crash', { node: holders.find((node) => node !== owner)! })
  await lab.time.pass(5000)
  const repaired = (await keyHistoryOf(lab)).lines
  expect(repaired.at(-1)).toContain(`copied here from ${nodeLabel(owner)} (repair)`)
  await put(lab)
  await lab.time.pass(1000)
  const later = (await keyHistoryOf(lab)).lines.slice(repaired.length)
  expect(later).toHaveLength(3)
  expect(later.join()).not.toContain('(repair)')
})

test('the caption of a hang names the joining node that got the range, not the one that passed it on', async () => {
  const idOf = (digit: string): Id => digit.repeat(40)
  const lab = memoryLab({ replicas: 3 })
  await ok(lab, 'lab.start', { count: 5, ids: ['1', '3', '9', 'b', 'd'].map(idOf), sampleKeys: 50 })
  await settled(lab, 5)
  const hangCaption = (): string | undefined =>
    summariesAfter(NO_SUMMARIES, logOf(lab))
      .all.map((one) => summaryCaption(one))
      .filter(({ what }) => what === '3333 hung.')
      .map(({ why, follows }) => `${why} ${follows}`)[0]
  await ok(lab, 'node.hang', { node: idOf('3') })
  await ok(lab, 'node.add', { id: idOf('7') })
  await lab.time.pass(60_000)
  const holders = logOf(lab).flatMap((one) => (one.type === 'view-changed' && one.end === idOf('3') ? one.node : []))
  expect(holders).toContain(idOf('9'))
  expect(hangCaption()).toMatch(/7777 (gave up .* and )?took over its range/)
  // Later changes of owner are not the outcome of the hang.
  const caption = hangCaption()
  await ok(lab, 'node.add', { id: idOf('5') })
  await lab.time.pass(30_000)
  await ok(lab, 'node.crash', { node: idOf('5') })
  await lab.time.pass(30_000)
  expect(hangCaption()).toBe(caption)
})

/** The lines of the log about a node's successor list. */
function listChangesOf(lab: Lab, node: Id): string[] {
  const log = logOf(lab)
  const isPadding = paddingIn(lab.model.state(), log)
  return log
    .filter((event) => event.type === 'successors-changed' && event.node === node)
    .map((event) => eventWords(event, isPadding).text)
}

test('a new ring does not say that its pointers came from a snapshot', async () => {
  const lab = memoryLab()
  const { nodes } = await ok(lab, 'lab.start', { count: 3 })
  expect(listChangesOf(lab, nodes[0]!)).toEqual([expect.stringMatching(/ when the lab set its first pointers$/)])
})

describe('the padding of a successor list', () => {
  /** Crashes the second node of a ring whose lists have three entries, and returns what the first node logs. */
  async function changesAfterCrash(bits: number, ids: string[]): Promise<string[]> {
    const lab = memoryLab()
    await ok(lab, 'lab.reset', { confirm: true, bits, successors: 3 })
    await ok(lab, 'lab.start', { count: ids.length, ids })
    const [first, second] = (await settled(lab, ids.length)).nodes.map(({ id }) => id).sort()
    const earlier = listChangesOf(lab, first!).length
    await ok(lab, 'node.crash', { node: second! })
    await lab.time.pass(30_000)
    return listChangesOf(lab, first!)
      .slice(earlier)
      .map((line) => line.replace(/ (because a peer was unreachable|as it stabilized)$/, ''))
  }

  test('is not named as the node before it', async () => {
    const ids = ['1', '3', '5', '7', '9'].map((digit) => digit.repeat(40))
    expect(await changesAfterCrash(160, ids)).toEqual([
      '1111 dropped 3333 from its successor list and padded the list',
      '1111 added 9999 to its successor list'
    ])
  })

  test('is not named as a node on a small ring, even if it wraps past zero', async () => {
    expect(await changesAfterCrash(6, ['08', '10', '20', '3f'])).toEqual([
      'N8 dropped N16 from its successor list and padded the list',
      'N8 dropped padding from its successor list'
    ])
  })

  test('does not hide a node whose id follows that of another', async () => {
    expect(await changesAfterCrash(6, ['08', '10', '20', '21', '22', '30'])).toEqual([
      'N8 dropped N16 from its successor list and padded the list with the id of N34'
    ])
  })
})
