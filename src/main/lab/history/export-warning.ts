/** Decides the warning of every exported snapshot: what it lacks, and whether the lab can open it whole. Pure. */
import { awaitsFolders } from '../../../shared/model/restarting'
import { paddingAmong } from '../../../shared/model/padding'
import { DEAD_STATES, type LabState, LIVE_STATES, type NodeView } from '../../../shared/model/types'
import type { Id } from '../../../shared/ring/ids'
import { MAX_OPENED_RECORDING_BYTES, MAX_SNAPSHOT_CHARS } from '../../../shared/ring/limits'
import { count, plural } from '../../../shared/util/words'

/** What the lab knows about a snapshot besides its contents. */
export interface ExportFacts {
  /** The ring at the snapshot's moment. */
  state: LabState
  /** Whether a restore or a parked ring's return was still writing keys. */
  isRefilling: boolean
  /** Why the keys of a past moment cannot be listed. */
  keysError?: string
  /** The lost keys of which it has no value. Absent for a past moment, whose losses are only counted. */
  lostKeys?: number
  /** The nodes that were down when the ring was opened, and whose folders could not be read. */
  unreadFolders: number
  /** Whether other programs run the ring. The lab then has no keys of nodes that do not answer. */
  isAttached?: boolean
  /** The attached nodes whose records could not be read, whatever `state` says about them. */
  unread?: readonly Id[] | undefined
}

/** The size of the file, and of the compressed recording in it. */
export interface ExportSizes {
  fileBytes: number
  recordingBytes: number
}

/** A clause whose subject is the snapshot, and what the user can do about it. */
interface Problem {
  text: string
  advice?: string | undefined
}

const RESTART_ADVICE = 'restart the nodes that are down, and export again'

/** The warning, or undefined if the snapshot is whole and opens. */
export function exportWarning(facts: ExportFacts, sizes: ExportSizes): string | undefined {
  // A snapshot of a student's program never lists keys.
  const problems = [...(facts.state.settings.program === true ? [] : ringProblems(facts)), ...sizeProblems(sizes)]
  if (problems.length === 0) return undefined
  const advice = new Set(problems.flatMap((problem) => problem.advice ?? []))
  return [`snapshot ${problems.map(({ text }) => text).join(', and ')}`, ...advice].join('; ')
}

/** Whether a warning says only that keys are lost. Such a snapshot has all that the running nodes hold. */
export const lacksOnlyLostKeys = (warning: string): boolean =>
  /^snapshot lacks [\d,]+ keys? that no running node holds(;|$)/.test(warning)

/** Whether a warning says only that keys are lost, and that no restart brings them back. */
export const lacksOnlyKeysLostForGood = (warning: string): boolean =>
  lacksOnlyLostKeys(warning) && !warning.includes(RESTART_ADVICE)

/** Whether a warning says that the ring had keys, or may have had some, that the snapshot does not list. */
export const hasUnknownKeys = (warning: string): boolean => /lacks all |may lack keys/.test(warning)

function ringProblems(facts: ExportFacts): Problem[] {
  const { state, keysError } = facts
  const texts = [
    state.aside !== undefined && 'holds a temporary ring, not the one that is set aside',
    state.nodes.length === 0 && state.health.unserved !== undefined && 'is empty because the ring did not start',
    facts.isRefilling && 'was taken while the ring was being filled, so it may lack keys',
    awaitsFolders(state.nodes) && 'was taken while the ring was restarting, so it may lack keys',
    keysError !== undefined && state.keys > 0 && `lacks all ${plural(state.keys, 'key')} of its moment (${keysError})`
  ]
  return [...problemsOf(texts), ...downProblems(facts), ...problemsOf(unreadableNodes(facts))]
}

const problemsOf = (texts: (string | false)[], advice?: string): Problem[] =>
  texts.flatMap((text) => (text === false ? [] : [{ text, advice }]))

const mayLack = (nodes: number, one: string, several = one): string | false =>
  nodes > 0 && `may lack keys of ${plural(nodes, `node ${one}`, `nodes ${several}`)}`

function downProblems({ state: { nodes, health }, lostKeys, unreadFolders }: ExportFacts): Problem[] {
  const { hung = 0, host = 0 } = health.lostBy ?? {}
  // A snapshot has the keys of hung nodes. Those that were lost with a host are only counted.
  const lost = lostKeys === undefined ? health.lostKeys - hung : lostKeys + host
  const canRestart =
    lostKeys !== undefined && nodes.some(({ state, kept = 0 }) => DEAD_STATES.includes(state) && kept > 0)
  const texts = [
    lost > 0 && `lacks ${plural(lost, 'key')} that no running node holds`,
    mayLack(unreadFolders, 'that was down when the ring was opened', 'that were down when the ring was opened')
  ]
  return problemsOf(texts, canRestart ? RESTART_ADVICE : undefined)
}

function unreadableNodes({ state, isAttached = false, unread = [] }: ExportFacts): (string | false)[] {
  const outside = state.nodes.filter((node) => node.outside === true)
  // A node that the lab itself has hung has no `reason`, and still reports its keys.
  const isDown = (node: NodeView): boolean =>
    node.state === 'crashed' || (node.state === 'hung' && node.reason !== undefined)
  const isUnread = (node: NodeView): boolean => node.state !== 'left' && unread.includes(node.id)
  const silent = state.nodes.filter((node) => node.outside !== true && (isUnread(node) || (isAttached && isDown(node))))
  return [
    mayLack(outside.length, 'that the lab sees only from outside'),
    mayLack(silent.length, 'that does not answer', 'that do not answer'),
    mayLack(unlistedMembers(state), 'that the lab does not run')
  ]
}

/** Counts the foreign nodes, and the other unlisted nodes to which a correct pointer leads. */
function unlistedMembers({ nodes, health }: LabState): number {
  const wrong = new Map(health.behind.map((one) => [one.node, one]))
  // At a past moment, the latest health check may be older than the pointers.
  const isPadding = paddingAmong(new Set(nodes.map(({ id }) => id)))
  const members = new Set(health.strangers?.map(({ id }) => id))
  for (const { id, state, predecessor, successors } of nodes) {
    if (!LIVE_STATES.includes(state)) continue
    const { predecessorWrong = false, stale = [] } = wrong.get(id) ?? {}
    if (!predecessorWrong) members.add(predecessor)
    for (const successor of successors) if (!stale.includes(successor) && !isPadding(successor)) members.add(successor)
  }
  for (const { id } of nodes) members.delete(id)
  return members.size
}

function sizeProblems({ fileBytes, recordingBytes }: ExportSizes): Problem[] {
  if (fileBytes > MAX_SNAPSHOT_CHARS) {
    const text = `is too large for the lab to open: ${mebibytes(fileBytes)} (limit ${mebibytes(MAX_SNAPSHOT_CHARS)})`
    return [{ text, advice: recordingBytes > 0 ? 'export a shorter span, or no recording' : undefined }]
  }
  if (recordingBytes <= MAX_OPENED_RECORDING_BYTES) return []
  const sizes = `${mebibytes(MAX_OPENED_RECORDING_BYTES)} of ${mebibytes(recordingBytes)}`
  const text = `will open without the end of its recording, because the lab reads only the first ${sizes}`
  return [{ text, advice: 'export a shorter span' }]
}

const mebibytes = (bytes: number): string => `${count(Math.ceil(bytes / 2 ** 20))} MiB`
