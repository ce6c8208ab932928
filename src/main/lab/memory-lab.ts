/** Builds a lab whose nodes run in its own thread, on a network in memory. */
import { version } from '../../../package.json'
import type { LabSettings } from '../../shared/model/types'
import { memoryPlatform } from '../host/platform/memory'
import type { Platform } from '../host/platform/platform'
import { PlatformHost } from '../host/platform-host'
import type { HostConnection } from '../host/protocol/connection'
import { Lab } from './lab'
import type { LabOptions } from './lab-parts'
import { initialSettings, inMemorySettings } from './settings/settings-store'

export interface MemoryLabOptions extends Pick<LabOptions, 'settingsFile' | 'reader' | 'forker'> {
  /** Override the saved settings for the first ring. */
  settings?: Partial<LabSettings>
  /** Creates a host of other nodes than the lab's own. `atMs` returns the lab time. */
  connect?: (settings: LabSettings, platform: Platform, atMs: () => number) => HostConnection
}

/** A lab in real time, as in a browser tab. */
export function memoryLab(options: MemoryLabOptions & { maxNodes?: number } = {}): Lab {
  return new Lab(labOptionsOn(memoryPlatform(options.maxNodes), options))
}

/** The options of a lab that starts now on `platform`. */
export function labOptionsOn(platform: Platform, options: MemoryLabOptions): LabOptions {
  const { timers, random } = platform
  const { settingsFile = inMemorySettings(), reader, forker } = options
  const start = { startedAt: timers.wall(), startedTick: timers.now() }
  const atMs = platform.labTime(start)
  return {
    settings: initialSettings(settingsFile, options.settings),
    settingsFile,
    reader,
    forker,
    timers,
    random,
    maxNodes: platform.maxNodes,
    version,
    startedAt: start.startedAt,
    atMs,
    connect: (settings) =>
      options.connect?.(settings, platform, atMs) ?? new PlatformHost(platform, { ...start, settings, protoDir: '' })
  }
}
