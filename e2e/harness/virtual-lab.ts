/**
 * The program that serves a seeded lab on virtual time to the window's tests. Its time follows the real clock, so that
 * the window can show what happens, but falls behind on a busy machine. A stall therefore never times out a call.
 */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { untilStopRequested } from '../../src/main/cli/stop'
import { openGateway } from '../../src/main/gateway/server'
import { shareableLab } from '../../src/main/gateway/share/shareable-lab'
import { virtualPlatform } from '../../src/main/host/platform/memory'
import { threadedReader } from '../../src/main/lab/import/reader'
import { Lab } from '../../src/main/lab/lab'
import { labOptionsOn } from '../../src/main/lab/memory-lab'
import { VirtualTime } from '../../src/main/sim/virtual-time'
import { BUNDLE } from '../../src/main/startup/paths'
import { MAX_FORK_TOOK_MS } from '../../src/shared/ring/limits'

const TICK_MS = 5
/** The most virtual time that passes in one tick, however long the tick took. */
const MAX_STEP_MS = 50

async function followRealTime(time: VirtualTime): Promise<never> {
  for (let lastMs = performance.now(); ;) {
    await sleep(TICK_MS)
    const nowMs = performance.now()
    await time.pass(Math.min(nowMs - lastMs, MAX_STEP_MS))
    lastMs = nowMs
  }
}

async function main(): Promise<void> {
  const time = new VirtualTime(Date.now())
  const readerEntry = join(BUNDLE.app, 'out', 'main', 'reader.cjs')
  const options = labOptionsOn(virtualPlatform(time, process.env['FUZZ_SEED'] ?? 1), {
    reader: threadedReader(readerEntry),
    forker: threadedReader(readerEntry, { mostMs: MAX_FORK_TOOK_MS })
  })
  const { rendererDir } = BUNDLE
  const lab = shareableLab(new Lab(options), { rendererDir, settingsFolder: undefined })
  void followRealTime(time)
  const gateway = await openGateway({ lab, rendererDir, port: 0 })
  const stopRequested = untilStopRequested()
  console.log(`Torus Lab is at ${gateway.newLink()}\nThe lab is empty.`)
  await stopRequested
  await gateway.close()
  await lab.close()
  process.exit(0)
}

void main()
