/** `snapshot compare`, and the owners of a snapshot's keys. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import type { Snapshot } from '../../../shared/formats/snapshot'
import { inArc } from '../../../shared/ring/ids'
import { ok, virtualLab } from '../../lab/test/testing'
import { withSum } from '../../recorder/checksum'
import { ran } from './testing'

const folder = mkdtempSync(join(tmpdir(), 'compare-'))
afterAll(() => rmSync(folder, { recursive: true }))

const idOf = (digit: string): string => digit.padEnd(40, '0')
const value = (data: string) => ({ encoding: 'utf8', data }) as const
let files = 0

function saved(content: Snapshot | string): string {
  const file = join(folder, `${++files}.json`)
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content))
  return file
}

async function ring() {
  const lab = virtualLab({ replicas: 3 })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 4, ids: [...'26ae'].map(idOf), sampleKeys: 200 })
  const exported = async () => {
    await lab.time.pass(10_000)
    return ok(lab, 'snapshot.export', {})
  }
  return { lab, exported }
}

/** As releases up to 0.7.9 wrote it. */
const older = ({ sum: _sum, keys, ...rest }: Snapshot) =>
  withSum({ ...rest, keys: keys.map(({ owner: _owner, ...key }) => key) })

test('plain snapshots show what joined, went down, appeared, vanished, changed and moved; older ones too', async () => {
  const { lab, exported } = await ring()
  const before = await exported()
  await ok(lab, 'key.put', { key: 'new', value: value('v') })
  await ok(lab, 'key.put', { key: 'user:0001', value: value('other') })
  await ok(lab, 'key.delete', { key: 'user:0002' })
  await ok(lab, 'node.add', { id: idOf('4') })
  await ok(lab, 'node.crash', { node: idOf('a') })
  const after = await exported()
  const moved = before.keys
    .flatMap(({ key, id }) => {
      if (key === 'user:0002') return []
      if (inArc(idOf('2'), id, idOf('4'))) return { key, from: idOf('6'), to: idOf('4') }
      return inArc(idOf('6'), id, idOf('a')) ? { key, from: idOf('a'), to: idOf('e') } : []
    })
    .sort((a, b) => (a.key < b.key ? -1 : 1))
  for (const pair of [
    [before, after],
    [await older(before), await older(after)]
  ]) {
    const { code, out, err } = await ran('snapshot', 'compare', ...pair.map(saved), '--json')
    expect([code, err]).toEqual([1, ''])
    expect(JSON.parse(out)).toEqual({
      nodes: {
        joined: [{ id: idOf('4'), from: null, to: 'running' }],
        down: [{ id: idOf('a'), from: 'running', to: 'crashed' }]
      },
      keys: {
        appeared: ['new'],
        vanished: ['user:0002'],
        changed: ['user:0001'],
        gainedExpiry: [],
        lostExpiry: [],
        moved
      },
      ...{ firstMs: null, differences: [], comparedMs: 0, more: false, flaws: [], warnings: [] }
    })
  }
  const { out } = await ran('snapshot', 'compare', saved(before), saved(after))
  expect(out).toContain(`${moved.length} keys changed owner\n`)
  expect(out).toContain(`and ${moved.length - 20} more, which --json lists`)
})

test('a key that gained or lost its expiry is reported, but not one whose expiry moved', async () => {
  const { lab, exported } = await ring()
  const withTtls = async (ttls: Record<string, number | undefined>) => {
    for (const [key, ttlSeconds] of Object.entries(ttls))
      await ok(lab, 'key.put', { key, value: value('v'), ...(ttlSeconds && { ttlSeconds }) })
    return saved(await exported())
  }
  const before = await withTtls({ a: undefined, b: 1000, c: 1000 })
  expect(await ran('snapshot', 'compare', before, await withTtls({ a: 1000, b: undefined, c: 2000 }))).toMatchObject({
    code: 1,
    out: '1 key gained an expiry\n  a\n1 key lost an expiry\n  b\n'
  })
})

test('a missing file is named in words', async () => {
  const file = join(folder, 'missing.json')
  const { code, err } = await ran('snapshot', 'compare', file, file)
  expect([code, err]).toEqual([2, expect.stringContaining(`snapshot cannot be read: no such file: ${file}\n`)])
})

test('a node that joins between two exports is found, although their recordings agree', async () => {
  const { lab } = await ring()
  const recorded = async () => saved((await ok(lab, 'record.export', { format: 'snapshot' })).text)
  const before = await recorded()
  await lab.time.pass(1000)
  await ok(lab, 'node.add', { id: idOf('4') })
  expect(await ran('snapshot', 'compare', before, await recorded())).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^1 node joined\n {2}40000000 [^]*no difference in the first .* of the recordings\n$/)
  })
})

test('a file whose keys are unknown has its warning printed, and only its nodes compared', async () => {
  const whole = await (await ring()).exported()
  const { sum: _, ...rest } = whole
  const warning = 'snapshot lacks all 200 keys of its moment (too old)'
  const file = saved({ ...rest, keys: [], warning })
  expect(await ran('snapshot', 'compare', saved(whole), file)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^no difference in the nodes\nkeys not compared/),
    err: `warning: ${file}: ${warning}\n`
  })
})

test('saved runs are still compared', async () => {
  const run = join(
    import.meta.dirname,
    '../../../../e2e/released/0.7.9/config/torus-lab/record/2027-01-04T15-41-30.868Z-14117'
  )
  const { code, out } = await ran('snapshot', 'compare', run, run, '--json')
  expect([code, JSON.parse(out)]).toMatchObject([
    0,
    { firstMs: null, keys: null, comparedMs: expect.toSatisfy((ms) => ms > 0) }
  ])
})
