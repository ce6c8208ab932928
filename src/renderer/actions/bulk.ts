/** Acts on several nodes at once: the consequence is said first, the way back is offered afterwards. */
import type { Responses } from '../../shared/api/contract'
import { shortId, type Id } from '../../shared/ids'
import type { NodeView } from '../../shared/model'
import { plural } from '../../shared/util/words'
import { canDo, consequences, MANY_VERBS, type ManyAct } from '../text/bulk'
import { sendRequest } from '../state/session'
import { readOnlyReason, windowStore } from '../state/lab'
import { clearFaults, requestOrToast } from './lab'
import { confirmFirst, toast } from './window'

/** Says what an act would do to those of the nodes that it is for, and does it once that is confirmed. */
export async function confirmMany(act: ManyAct, chosen: readonly NodeView[]): Promise<void> {
  const blocked = readOnlyReason(windowStore.get())
  if (blocked !== null) return toast('warn', blocked)
  const fit = chosen.filter((node) => canDo(act, node))
  if (fit.length === 0) return toast('info', `None of the chosen nodes can ${MANY_VERBS[act].toLowerCase()} now.`)
  const ids = fit.map(({ id }) => id)
  const stake = await sendRequest('node.stake', { act, nodes: ids })
  const onlyCopies = stake.ok ? stake.value.keys : null
  const { nodes, settings } = windowStore.get().live
  const verb = `${MANY_VERBS[act]} ${plural(ids.length, 'node')}`
  const others = chosen.length - fit.length
  confirmFirst({
    title: `${verb}?`,
    text: [
      ...consequences({ act, nodes, chosen: fit, onlyCopies, listLength: settings.successors }),
      ...(others === 0
        ? []
        : [
            `${plural(others, 'other')} of the chosen cannot, and ${others === 1 ? 'stays' : 'stay'} as ${others === 1 ? 'it is' : 'they are'}.`
          ])
    ].join(' '),
    verb,
    run: () => void doToMany(act, ids)
  })
}

/** Does an act to all of the nodes, or to none if one cannot, and tells in one message how it went. */
async function doToMany(act: ManyAct, ids: readonly Id[]): Promise<void> {
  const done = await requestOrToast('node.bulk', { act, nodes: [...ids], confirm: true })
  if (done === null) return
  if (done.done.length > 0) tellDone(act, done)
  const [first, ...others] = done.failed
  if (first === undefined) return
  const more = others.length === 0 ? '' : `; ${plural(others.length, 'other')} neither`
  toast('bad', `${shortId(first.node)} did not ${MANY_VERBS[act].toLowerCase()}: ${first.reason}${more}`)
}

function tellDone(act: ManyAct, { done: ids, keysLost, keysHandedOver, faults }: Responses['node.bulk']): void {
  const nodes = plural(ids.length, 'node')
  const undo = (back: ManyAct) => (gone: readonly Id[]) => void undoTo(back, gone)
  const restart = { action: { label: 'Restart all', run: () => undo('restart')(ids) } }
  switch (act) {
    case 'crash':
      return toast(keysLost > 0 ? 'warn' : 'info', `${nodes} crashed · ${plural(keysLost, 'key')} lost`, restart)
    case 'leave':
      return toast('info', `${nodes} left · ${plural(keysHandedOver, 'key')} handed over`, restart)
    case 'hang':
      return toast('info', `${nodes} ${ids.length === 1 ? 'is' : 'are'} frozen`, {
        action: { label: 'Wake all', run: () => undo('resume')(ids) }
      })
    case 'cut':
      return toast('info', `${nodes} cut off`, { action: { label: 'Mend', run: () => void clearFaults(faults) } })
    case 'resume':
      return toast('info', `${nodes} woken`)
    case 'restart':
      return toast('info', `${nodes} restarted`)
  }
}

/** Takes an act back for those of the nodes that are still as it left them. */
async function undoTo(undo: ManyAct, ids: readonly Id[]): Promise<void> {
  const { byId } = windowStore.get().live
  const still = ids.filter((id) => {
    const node = byId.get(id)
    return node !== undefined && canDo(undo, node)
  })
  if (still.length > 0) await doToMany(undo, still)
}
