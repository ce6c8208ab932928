/** The steps of several membership changes at once: a summary, then each stage with counts. */
import { episodeTitle } from '../model/episodes'
import { isLive } from '../narration/ring-state'
import type { Id } from '../ring/ids'
import { plural } from '../util/words'
import { movedBy, transferCalls, transferLines, transfers, transferScene } from './key-steps'
import { catchUpStep, headChanges, pointerChange } from './pointer-steps'
import { code } from './pseudocode'
import type { Script } from './script'
import type { NodeSubject } from './types'
import { listed, nodesListed, unique, verb } from '../wording/lists'

/** "20 nodes crashed", or "2 nodes joined and 1 node crashed". */
export function manyTitle(parts: readonly Pick<NodeSubject, 'kind'>[]): string {
  const kinds = unique(parts.map(({ kind }) => kind))
  return listed(
    kinds.map((kind) => episodeTitle(kind, parts.filter((part) => part.kind === kind).length)),
    kinds.length,
    kinds.length
  )
}

/** Adds the steps of several membership changes. */
export function manySteps(script: Script, parts: readonly NodeSubject[]): void {
  const subjects = unique(parts.map(({ node }) => node))
  script.apply(script.all('node-state', ({ seq }) => parts.some((part) => part.seq === seq)))
  script.add({
    id: 'start',
    title: 'All at once',
    tally: plural(subjects.length, 'node'),
    what: `${manyTitle(parts)}: ${nodesListed(subjects)}.`,
    why: 'No node has an overview. Each repairs only its own pointers, by the same rules as always.',
    scene: { marked: subjects, text: [manyTitle(parts)] },
    code: null
  })
  detectStep(script, subjects)
  pointerStep(script)
  keyStep(script)
  catchUpStep(script, null)
}

function detectStep(script: Script, subjects: readonly Id[]): void {
  const verdicts = script.all('peer-dead', ({ peer, evidence }) => subjects.includes(peer) && evidence !== 'told')
  if (verdicts.length === 0) return
  script.apply(verdicts.slice(0, 1))
  const [witnesses, down] = [unique(verdicts.map(({ node }) => node)), unique(verdicts.map(({ peer }) => peer))]
  script.add({
    id: 'detect',
    title: 'Failures are detected',
    tally: plural(witnesses.length, 'node'),
    what: `${plural(witnesses.length, 'node')} ${verb(witnesses.length, 'find')} that ${plural(down.length, 'peer')} ${verb(down.length, 'are', 'is')} down.`,
    why: 'A node notices only the peers that it calls or is connected to.',
    scene: { marked: witnesses, text: [`${plural(down.length, 'peer')} found down`] },
    code: code('detect', null, [verdicts[0]?.evidence === 'refused' ? 'refused' : 'silent']),
    calls: script.span.calls.filter(({ to, ok }) => !ok && down.includes(to))
  })
}

function pointerStep(script: Script): void {
  const before = script.ring
  const changes = [...headChanges(script, () => true), ...script.all('predecessor-changed')].sort(
    (a, b) => a.seq - b.seq
  )
  if (changes.length === 0) return
  script.apply([...changes, ...script.all('node-state', ({ after }) => after !== 'running')])
  const live = [...script.ring.values()].filter(isLive)
  const heads = live.filter(({ id, successors }) => successors[0] !== before.get(id)?.successors[0])
  const preds = live.filter(({ id, predecessor }) => predecessor !== before.get(id)?.predecessor)
  const first = changes.filter(({ node }) => script.isUp(node)).flatMap((event) => pointerChange(script, event) ?? [])
  script.add({
    id: 'pointers',
    title: 'Neighbours link up',
    tally: plural(heads.length + preds.length, 'pointer'),
    what: `${plural(heads.length, 'successor')} and ${plural(preds.length, 'predecessor')} change.`,
    why: 'Each node stabilizes with its successor until the two agree.',
    scene: { marked: [...heads, ...preds].map(({ id }) => id), text: ['The first changes', ...first.slice(0, 4)] },
    code: code(
      'stabilize',
      null,
      headChanges(script, ({ cause }) => cause !== 'join').map(({ cause }) =>
        cause === 'stabilize' ? 'adopt' : 'drop'
      )
    ),
    calls: unique(changes.flatMap((event) => script.causeOf(event)))
  })
}

function keyStep(script: Script): void {
  const copied = transfers(script, ({ moved }) => moved > 0)
  const lost =
    script.all('keys-lost').reduce((sum, { keys }) => sum + keys, 0) -
    script.all('keys-found').reduce((sum, { keys }) => sum + keys, 0)
  if (copied.length === 0 && lost <= 0) return
  script.apply([...copied, ...script.all('served-changed'), ...script.all('node-state')])
  const replicas = plural(movedBy(copied), 'copy', 'copies')
  const fate = script.all('keys-lost').some(({ cause }) => cause === 'hung') ? 'out of reach' : 'lost'
  const loss = `${plural(lost, 'key')} ${verb(lost, 'are', 'is')} ${fate}`
  script.add({
    id: 'keys',
    title: copied.length === 0 ? 'Keys are lost' : 'Keys migrate',
    tally: copied.length === 0 ? plural(lost, 'key') : replicas,
    what:
      copied.length === 0 ? `${loss}.` : `Owners send ${replicas} of keys, in ${plural(copied.length, 'transfer')}.`,
    why:
      lost > 0
        ? `${copied.length === 0 ? '' : `${loss}. `}Their last copies were on nodes that went down.`
        : 'No key is lost: each always had a copy on a live node.',
    scene: {
      marked: copied.flatMap(({ from, to }) => [from, to]),
      text: [copied.length === 0 ? loss : `${replicas} sent`, ...transferLines(copied)],
      ...transferScene(copied)
    },
    code:
      copied.length === 0
        ? code('takeOver', null, [script.all('view-changed').some(({ lossy }) => lossy) ? 'empty' : 'wait'])
        : code(copied.every(({ cause }) => cause === 'join') ? 'handOff' : 'replicate', null, ['copy']),
    calls: transferCalls(script, copied)
  })
}
