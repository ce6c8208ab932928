import { expect, it, onTestFinished, vi } from 'vitest'
import { TestViewer } from '../../src/main/gateway/share/test/test-viewer'
import { shared } from '../../src/main/gateway/share/test/share-testing'
import { Listener, ok, settled } from '../../src/main/lab/test/testing'
import { VirtualLab } from '../../src/main/lab/virtual-lab'
import {
  unpackWalkthrough,
  WALKTHROUGH_COMMAND,
  type WalkthroughAnswer
} from '../../src/shared/walkthrough/for-viewers'
import { WalkthroughReader } from '../../src/shared/walkthrough/reader'
import { subjectsIn } from '../../src/shared/walkthrough/subjects'

it("builds the presenter's walkthrough once for all viewers", async () => {
  const lab = new VirtualLab()
  onTestFinished(() => lab.close())
  const presenter = new Listener(lab)
  const { nodes } = await ok(lab, 'lab.start', { count: 6, sampleKeys: 40 })
  await settled(lab, 6)
  await ok(lab, 'node.crash', { node: nodes[0] ?? '' })
  await lab.time.pass(15_000)
  const subject = subjectsIn(presenter.batches.flatMap(({ events }) => events)).find(({ kind }) => kind === 'crash')!
  const handle = vi.spyOn(lab, 'handle')
  const moments = () => handle.mock.calls.filter(([command]) => command === 'record.moment').length
  const expected = await new WalkthroughReader((command, request) => ok(lab, command, request), subject).read()
  expect(expected.steps.length).toBeGreaterThan(2)
  const perBuild = moments()
  expect(perBuild).toBeGreaterThan(0)

  const { link } = await shared(lab)
  const viewers = await Promise.all([1, 2, 3].map(() => TestViewer.open(link)))
  handle.mockClear()
  const read = (viewer: TestViewer, request: object) => viewer.value<WalkthroughAnswer>(WALKTHROUGH_COMMAND, request)
  for (const { walkthrough } of await Promise.all(viewers.map((viewer) => read(viewer, { subject }))))
    expect(unpackWalkthrough(walkthrough!)).toEqual(JSON.parse(JSON.stringify(expected)))
  const [viewer] = viewers as [TestViewer]
  const { version } = await read(viewer, { subject })
  expect(await read(viewer, { subject, known: version })).toEqual({ version })
  expect(moments()).toBe(perBuild)

  for (const invented of [null, { ...subject, node: 7 }, { ...subject, kind: 'many' }, { ...subject, atMs: 1e12 }])
    expect(await viewer.call(WALKTHROUGH_COMMAND, { subject: invented })).toMatchObject({ ok: false })
})
