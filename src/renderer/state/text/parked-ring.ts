/** Tells the user what happens to a ring and its keys when another ring replaces it. Pure. */
import type { Responses } from '../../../shared/api/contract'
import type { LabState } from '../../../shared/model/types'
import { plural, count } from '../../../shared/util/words'
import { hasEnded } from '../model/members'

type Ring = Pick<LabState, 'nodes' | 'keys' | 'aside'>
type Size = NonNullable<LabState['aside']>

const sizeOf = ({ nodes, keys, down = 0 }: Size): string =>
  `${plural(nodes, 'node')} and ${plural(keys, 'key')}${down === 0 ? '' : `, and ${plural(down, 'key')} on nodes that are down`}`

/** What else is deleted with the live ring, one sentence each, with a leading space. */
export function deletedWords({ nodes, keys, aside }: Ring): string {
  const withSavedKeys = (isDown: boolean) => nodes.filter((node) => hasEnded(node) === isDown && (node.kept ?? 0) > 0)
  const sum = (of: Ring['nodes']) => of.reduce((all, node) => all + (node.kept ?? 0), 0)
  const down = withSavedKeys(true)
  // Data folders hold replicas, but the ring counts each live key once.
  const liveKeys = Math.min(keys, sum(withSavedKeys(false)))
  const saved = [
    ...(liveKeys === 0 ? [] : [plural(liveKeys, 'key')]),
    ...(down.length === 0
      ? []
      : [`${plural(sum(down), 'key')} on ${plural(down.length, 'node')} that ${down.length === 1 ? 'is' : 'are'} down`])
  ]
  return [
    ...(saved.length === 0 ? [] : [` Saved keys are deleted from disk: ${saved.join(', and ')}.`]),
    ...(aside === undefined
      ? []
      : [
          ` The ring you set aside is deleted too, with its saved data${aside.nodes + (aside.down ?? 0) === 0 ? '' : `: ${sizeOf(aside)}`}.`
        ])
  ].join('')
}

/** What happens to the current ring while a temporary ring replaces it, until `until`. */
export function parkedRingText({ nodes, keys, aside }: Ring, until: string): string {
  return aside === undefined
    ? `Your ring (${sizeOf({ nodes: nodes.filter((node) => !hasEnded(node)).length, keys })}) is set aside unchanged until ${until}.`
    : `It replaces the current temporary ring. Your ring stays set aside until ${until}.`
}

/** The rest of the temporary ring's banner, which describes the parked ring. */
export const waitingWords = (parked: Size): string =>
  `, in memory only; yours ${parked.nodes === 0 ? 'has no live nodes' : `(${sizeOf(parked)}) is set aside`}.`

/** Announces that the user's ring is back. */
export function backWords({ nodes, down }: Responses['lab.reopen']): string {
  if (nodes.length + down === 0) return 'The lab is empty again'
  return `Your ring is back: ${plural(nodes.length, 'node')}${down === 0 ? '' : `, ${count(down)} down`}`
}
