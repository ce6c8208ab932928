/** A lab on virtual time whose nodes keep their records across a restart, as with a data folder. */
import type { Id } from '../../../../shared/ring/ids'
import type { DataFolder } from '../../../host/data/data-folder'
import { PlatformHost } from '../../../host/platform-host'
import { SimDisk } from '../../../sim/disk'
import { SimRandom } from '../../../sim/random'
import { loadStore } from '../../../store/disk-store'
import type { Timers } from '../../../util/timers'
import { VirtualLab, type VirtualLabOptions } from '../../virtual-lab'

/** A real store takes long enough to open for the host to send a batch meanwhile. */
const OPEN_MS = 120

/** The part of a data folder that the nodes of one ring use: the real store, on simulated disks. */
function simulatedFolder(timers: Timers): DataFolder {
  const disks = new Map<Id, SimDisk>()
  const folder: Partial<DataFolder> = {
    session: null,
    has: (node) => disks.has(node),
    storeOf: async (node) => {
      await new Promise<void>((resolve) => timers.deadline(OPEN_MS, resolve))
      const disk = disks.get(node) ?? new SimDisk(new SimRandom(node))
      disks.set(node, disk)
      const onError = (text: string) => {
        throw new Error(text)
      }
      return loadStore(disk, {
        onError,
        later: (delayMs, task) => timers.deadline(delayMs, task),
        newDiskId: () => node
      })
    },
    note: async () => {},
    setRingId: () => {},
    setSettings: () => {},
    setVariant: () => {},
    finishReset: async () => [],
    release: () => {},
    released: async () => {},
    close: async () => {}
  }
  return folder as DataFolder
}

export function labWithDisks(options: VirtualLabOptions): VirtualLab {
  return new VirtualLab({
    ...options,
    connect: (settings, platform) => {
      const { timers } = platform
      const folder = simulatedFolder(timers)
      const disk = { open: async () => folder, shared: () => folder }
      const start = { startedAt: timers.wall(), startedTick: timers.now() }
      return new PlatformHost({ ...platform, disk }, { ...start, settings, protoDir: '', dataDir: 'simulated' })
    }
  })
}
