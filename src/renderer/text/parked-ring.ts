/** What becomes of a ring and its keys when another takes its place, said before it happens. Pure. */
import type { Responses } from '../../shared/api/contract'
import type { LabState } from '../../shared/model'
import { plural, count } from '../../shared/util/words'
import { hasEnded } from '../state/members'

type Ring = Pick<LabState, 'nodes' | 'keys' | 'aside'>
type Size = NonNullable<LabState['aside']>

const sizeOf = ({ nodes, keys, down = 0 }: Size): string =>
  `${plural(nodes, 'node')} and ${plural(keys, 'key')}${down === 0 ? '' : `, and ${plural(down, 'key')} of nodes that are down`}`

/** What is deleted beside the living ring when that is forgotten: a sentence each, with a space before it. */
export function deletedWords({ nodes, keys, aside }: Ring): string {
  const keptBy = (isDown: boolean) => nodes.filter((node) => hasEnded(node) === isDown && (node.kept ?? 0) > 0)
  const sum = (of: Ring['nodes']) => of.reduce((all, node) => all + (node.kept ?? 0), 0)
  const down = keptBy(true)
  // Folders hold copies: of each key that lives, the ring counts one.
  const living = Math.min(keys, sum(keptBy(false)))
  const kept = [
    ...(living === 0 ? [] : [plural(living, 'key')]),
    ...(down.length === 0
      ? []
      : [`${plural(sum(down), 'key')} of ${plural(down.length, 'node')} that ${down.length === 1 ? 'is' : 'are'} down`])
  ]
  return [
    ...(kept.length === 0 ? [] : [` What is kept on disk is deleted: ${kept.join(', and ')}.`]),
    ...(aside === undefined
      ? []
      : [
          ` Your own ring, which waits, is deleted too, with what it keeps on disk${aside.nodes + (aside.down ?? 0) === 0 ? '' : `: ${sizeOf(aside)}`}.`
        ])
  ].join('')
}

/** What happens to the ring that is there when one for trying out takes its place, until `until`. */
export function parkedRingText({ nodes, keys, aside }: Ring, until: string): string {
  return aside === undefined
    ? `Yours with ${sizeOf({ nodes: nodes.filter((node) => !hasEnded(node)).length, keys })} is set aside as it is until ${until}.`
    : `The one that is there now is for trying out too, and ends; your own stays set aside until ${until}.`
}

/** What waits while one tries something out, after "This ring is for trying out". */
export const waitingWords = (aside: Size): string =>
  `, in memory only; yours ${aside.nodes === 0 ? 'has no live nodes' : `with ${sizeOf(aside)} waits`}.`

/** That one's own ring is there again. */
export function backWords({ nodes, down }: Responses['lab.reopen']): string {
  if (nodes.length + down === 0) return 'The lab is empty again'
  return `Your ring is back: ${plural(nodes.length, 'node')}${down === 0 ? '' : `, ${count(down)} down`}`
}
