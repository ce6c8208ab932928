/** Collects the crashes, faults and membership changes during a load, for the explanation of a violation. */
import { faultWords } from '../../../shared/model/fault'
import type { LoadIncident } from '../../../shared/model/load'
import type { LabEvent } from '../../../shared/model/events'
import { nodeLabel } from '../../../shared/ring/ids'
import type { LabModel } from './model'

const MAX_INCIDENTS = 100_000

/** Collects from now until `stop`. `list` gives times since now. */
export function watchIncidents(model: LabModel): { list(): LoadIncident[]; stop(): void } {
  const startMs = model.atMs()
  const incidents = model.faults
    .filter(({ state }) => state === 'on')
    .map(({ what }): LoadIncident => ({ atMs: 0, text: `already active: ${faultWords(what, nodeLabel)}` }))
  const stop = model.subscribe((update) => {
    for (const event of update.kind === 'batch' ? update.events : []) {
      const text = describe(event)
      if (text !== null && event.atMs >= startMs && incidents.length < MAX_INCIDENTS)
        incidents.push({ atMs: event.atMs - startMs, text })
    }
  })
  const list = (): LoadIncident[] => {
    model.flush()
    return [...incidents].sort((a, b) => a.atMs - b.atMs)
  }
  return { list, stop }
}

function describe(event: LabEvent): string | null {
  if (event.type === 'node-state') return `node ${nodeLabel(event.node)} ${event.after}`
  if (event.type !== 'fault' || event.phase === 'set') return null
  return event.phase === 'began' ? event.text : `${event.phase}: ${event.text}`
}
