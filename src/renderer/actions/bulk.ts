/** Actions on several nodes at once. Each shows its consequences first and offers an undo afterwards. */
import type { Responses } from '../../shared/api/contract'
import { nodeLabel, type Id } from '../../shared/ring/ids'
import type { NodeView } from '../../shared/model/types'
import { majorityWarning } from '../../shared/model/services/raft-members'
import { plural } from '../../shared/util/words'
import { canDo, consequences, crashedWords, MANY_VERBS, type ManyAct } from '../state/text/bulk'
import { sendRequest } from '../state/queries/session'
import { readOnlyReason, windowStore } from '../state/window/lab'
import { undoFaults } from './fault'
import { requestOrToast } from './lab'
import { confirmFirst, toast } from './window'
import { hasUnknownCounts } from '../../shared/model/key-counts'

/** Describes what an action would do to the nodes that it applies to, and runs it once the user confirms. */
export async function confirmMany(act: ManyAct, chosen: readonly NodeView[]): Promise<void> {
  const blocked = readOnlyReason(windowStore.get())
  if (blocked !== null) return toast('warn', blocked)
  const eligible = chosen.filter((node) => canDo(act, node))
  if (eligible.length === 0) return toast('info', `${MANY_VERBS[act]} applies to none of the chosen nodes.`)
  const ids = eligible.map(({ id }) => id)
  const atRisk = await sendRequest('node.stake', { act, nodes: ids })
  const keysAtRisk = atRisk.ok && !hasUnknownCounts(eligible) ? atRisk.value.keys : null
  const { nodes, settings } = windowStore.get().live
  const verb = `${MANY_VERBS[act]} ${plural(ids.length, 'node')}`
  const others = chosen.length - eligible.length
  const warning = act === 'leave' ? majorityWarning(nodes, 'leave', ids) : null
  confirmFirst({
    title: `${verb}?`,
    text: [
      ...consequences({ act, nodes, chosen: eligible, keysAtRisk, listLength: settings.successors }),
      ...(warning === null ? [] : [warning]),
      ...(others === 0 ? [] : [`This does not apply to ${plural(others, 'other chosen node')}.`])
    ].join(' '),
    verb,
    run: () => void doToMany(act, ids)
  })
}

/** Applies an action to all nodes, or to none if one is ineligible, and reports the outcome. */
async function doToMany(act: ManyAct, ids: readonly Id[]): Promise<void> {
  const done = await requestOrToast('node.bulk', { act, nodes: [...ids], confirm: true })
  if (done === null) return
  if (done.done.length > 0) reportDone(act, done)
  const [first, ...others] = done.failed
  if (first === undefined) return
  const more = others.length === 0 ? '' : `; ${plural(others.length, 'other')} failed too`
  toast('bad', `${MANY_VERBS[act]} failed for ${nodeLabel(first.node)}: ${first.reason}${more}`)
}

function reportDone(act: ManyAct, { done: ids, keysLost, keysHandedOver, faults }: Responses['node.bulk']): void {
  const nodes = plural(ids.length, 'node')
  const undo = (label: string, run: () => Promise<void>) => ({ action: { label, run, isUndo: true } as const })
  const restart = undo('Restart all', () => undoTo('restart', ids))
  const resume = undo('Resume all', () => undoTo('resume', ids))
  const repair = undo('Repair', () => undoFaults(faults))
  switch (act) {
    case 'crash': {
      const crashed = ids.map((id) => windowStore.get().live.byId.get(id))
      return toast(keysLost > 0 ? 'warn' : 'info', crashedWords(crashed, keysLost), restart)
    }
    case 'leave': {
      // Each node counts every key that it held, so replicas of one key count separately.
      const isReplicated = (windowStore.get().live.settings.replicas ?? 1) > 1
      const handed = isReplicated ? plural(keysHandedOver, 'copy', 'copies') : plural(keysHandedOver, 'key')
      return toast('info', `${nodes} left · ${handed} handed over`, restart)
    }
    case 'hang':
      return toast('info', `${nodes} ${ids.length === 1 ? 'is' : 'are'} hung`, resume)
    case 'cut':
      return toast('info', `${nodes} cut off`, repair)
    case 'resume':
      return toast('info', `${nodes} resumed`)
    case 'restart':
      return toast('info', `${nodes} restarted`)
  }
}

/** Undoes an action on the nodes that are still in the state that it left them in. */
async function undoTo(undo: ManyAct, ids: readonly Id[]): Promise<void> {
  const { byId } = windowStore.get().live
  const still = ids.filter((id) => {
    const node = byId.get(id)
    return node !== undefined && canDo(undo, node)
  })
  if (still.length > 0) await doToMany(undo, still)
}
