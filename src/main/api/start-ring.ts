import type { LabApi } from './lab-api'
import type { RingFlags } from '../startup/options'

type Ring = Pick<RingFlags, 'nodes' | 'sampleKeys' | 'places'>

/** What labs begin with, while it is on its way. */
const starting = new WeakMap<LabApi, Promise<unknown>>()

/** Settles when the ring that the lab begins with is there, or is not to be had; null when none is on its way. */
export function ringToCome(lab: LabApi): Promise<unknown> | null {
  return starting.get(lab) ?? null
}

/** Starts the ring that the command line asked for, or else the one of the settings; the sentence says what came of it. */
export function startRing(lab: LabApi, options: Ring): Promise<string> {
  const started = begin(lab, options).finally(() => starting.delete(lab))
  starting.set(lab, started)
  return started
}

async function begin(lab: LabApi, options: Ring): Promise<string> {
  const settings = await lab.handle('settings.get', {})
  if (!settings.ok) return `The ring did not start: ${settings.error.message}`
  const { kept, problem } = settings.value
  const { nodes = kept.nodes, places = 1 } = options
  const sampleKeys = options.sampleKeys ?? kept.sampleKeys
  const said = problem === null ? '' : `${sentence(problem)} `
  const reopened = await lab.handle('lab.reopen', {})
  if (!reopened.ok) return `${said}The ring did not start: ${reopened.error.message}`
  const { nodes: back, down, troubles = [] } = reopened.value
  if (back.length + down > 0) return [`${said}${keptNodes(back.length, down)}`, ...troubles.map(sentence)].join(' ')
  if (nodes === 0) return `${said}The lab is empty: add the first node in the window.`
  const reply = await lab.handle('lab.start', { count: nodes, places, weight: 1, ids: [], sampleKeys })
  if (!reply.ok) return `${said}The ring did not start: ${reply.error.message}`
  const keys = sampleKeys === 1 ? '1 sample key' : `${sampleKeys} sample keys`
  const { length } = reply.value.nodes
  return `${said}${length === 1 ? '1 node runs and holds' : `${length} nodes run and hold`} ${keys}.`
}

/** What came back from disk. */
function keptNodes(up: number, down: number): string {
  const back = up === 1 ? '1 node is back with what it kept' : `${up} nodes are back with what they kept`
  return `${back}${down === 0 ? '.' : `; ${down} that ${down === 1 ? 'was' : 'were'} down stay on the list.`}`
}

const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`
