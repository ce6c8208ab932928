/**
 * One's own ring: opened from disk, replaced, and set aside while a lesson or a scenario has the lab. What it keeps on disk is
 * left alone meanwhile, and what it had in memory waits in the lab.
 */
import type { Id } from '../../shared/ids'
import type { LabSettings } from '../../shared/model'
import { plural } from '../../shared/util/words'
import { failureOf, LabFailure } from '../host/failure'
import type { LabContext } from './lab-context'
import { ringNow } from './history/moments'
import { machinesOf } from './virtual-nodes'
import { planOfLiving, type StoppedRing, type RingPlan } from './ring-plan'
import { fillRing, savedKeys, recallSaved, sizeOf, type Started, startNodes } from './ring-start'

/** `down`: nodes on the list that were down before. */
export type Reopened = Started & { down: number }

/** One's own ring as it is, or as it was when it was set aside. */
const ownRing = async (lab: LabContext): Promise<StoppedRing> => lab.model.parked ?? ringNow(lab)

/** Stops the living ring; one's own comes back with `unparkRing`. The next one is kept in memory alone. */
export async function parkRing(lab: LabContext, settings: LabSettings): Promise<void> {
  const own = await ownRing(lab)
  await lab.host.call('reset', { settings, inMemory: true })
  lab.restart(settings, own)
}

/** One's own ring takes the place of the living one: from disk, and what is not there from memory. */
export async function unparkRing(lab: LabContext, own: StoppedRing): Promise<Reopened> {
  const { settings } = own.state
  try {
    await lab.host.call('reset', { settings })
    await lab.host.call('replace', { step: 'undo' })
    lab.restart(settings)
    const kept = await reopen(lab)
    const filled = await fillRing(lab, 'put back', planOfLiving(own.state, own.records, Date.now()))
    return { ...kept, nodes: [...kept.nodes, ...filled.nodes] }
  } catch (cause) {
    // It waits on, whatever became of the host, and can be asked for again.
    await lab.host.call('reset', { settings, inMemory: true }).catch(() => undefined)
    lab.restart(settings, own)
    throw cause
  }
}

/** The ring of the run before: same ids, and the same ports where they are free. */
export async function reopen(lab: LabContext): Promise<Reopened> {
  const { session, problem = null } = await lab.host.call('session', {})
  if (session === null || session.nodes.length === 0) return { nodes: [], down: 0 }
  const { nodes } = session
  const settings = { ...lab.model.settings, ...session.settings }
  await lab.host.call('reset', { settings })
  lab.restart(settings)
  const down = nodes.flatMap(({ state, ...node }) =>
    state === 'crashed' || state === 'left' ? [{ ...node, state }] : []
  )
  // What did not come up the last time may do so by now.
  const up = nodes.filter(({ id }) => !down.some((node) => node.id === id))
  return lab.act('lab.reopen', `open ${plural(nodes.length, 'node')} from disk`, [], async () => {
    const keysIn = await savedKeys(
      lab,
      down.map(({ id }) => id)
    )
    await recallSaved(
      lab,
      down.map((node) => ({ ...node, kept: keysIn.get(node.id)?.length }))
    )
    const [ids, ports] = [up.map(({ id }) => id), up.map(({ port }) => port)]
    const order = { count: up.length, ids, ports, machines: machinesOf(up) }
    const started = up.length === 0 ? { nodes: [] } : await startNodes(lab, order, nodes)
    if (problem === null) return { ...started, down: down.length }
    lab.model.emit({ type: 'error', text: problem, nodes: [] })
    return { ...started, down: down.length, troubles: [problem, ...(started.troubles ?? [])] }
  })
}

/**
 * Starts another ring in the place of the living one. `aside`: one's own waits; else it is forgotten once the new one is stored.
 * When it fails, one's own is back.
 */
export async function replaceRing(lab: LabContext, plan: RingPlan, aside = false): Promise<{ nodes: Id[] }> {
  const { settings } = plan
  const own = await ownRing(lab)
  try {
    if (aside) await parkRing(lab, settings)
    else {
      await lab.host.call('reset', { settings })
      // A ring on disk that did not start was not shown, so nobody has agreed to lose its keys.
      const listed = (await lab.host.call('session', {})).session?.nodes.map(({ id }) => id) ?? []
      await unlist(
        lab,
        listed.filter((id) => !own.state.nodes.some((node) => node.id === id)),
        false
      )
      await lab.host.call('replace', { step: 'begin' })
      lab.restart(settings)
    }
    const { nodes } = await fillRing(lab, 'restore', plan)
    if (!aside) await lab.host.call('replace', { step: 'end' })
    return { nodes }
  } catch (cause) {
    const { code, message } = failureOf(cause)
    const before = sizeOf(planOfLiving(own.state, own.records, Date.now()))
    const back = await unparkRing(lab, own).then(
      () => `the ring of before is back: ${before}`,
      (again: unknown) => `the ring of before did not come back: ${failureOf(again).message}`
    )
    const failure = new LabFailure(code, `${message}; ${back}`)
    lab.model.emit({ type: 'error', text: `restore ${sizeOf(plan)}: ${failure.message}`, nodes: [] })
    throw failure
  }
}

/** Nodes are off the list for good; with `erase` what they keep on disk goes with them. What stays there is told. */
export async function unlist(lab: LabContext, nodes: Id[], erase: boolean): Promise<void> {
  if (nodes.length === 0) return
  const { left } = await lab.host.call('unlist', { nodes, erase })
  for (const text of left) lab.model.emit({ type: 'error', text, nodes: [] })
}
