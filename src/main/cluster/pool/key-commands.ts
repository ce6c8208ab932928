/** A pool's key queries. They combine the index of the lab's nodes with the pages that attached nodes return. */
import { withoutReplacedClaims } from '../../../shared/model/claims'
import { type Id, inArc } from '../../../shared/ring/ids'
import { type KeyAnswers, keyAnswers, type KeyOp } from '../../host/keys/queries'
import { mergeSpans } from '../../host/keys/key-span'
import type { Handlers, HostRequest, HostResponse, KeyPage, KeyQuery, PastTime } from '../../host/protocol/operations'
import type { PoolConfig } from './config'
import type { Directory } from './directory'
import {
  disputedKeys,
  fromStart,
  mergeHistories,
  mergeKeys,
  mergeLosses,
  mergeRecords,
  withNewestRows
} from './merged-lists'
import type { PoolStream } from './pool-stream'
import type { Processes } from './processes'
import type { Threads } from './threads'

/** How many keys of one list are reconciled. Each costs a call to every host. */
const MAX_DISPUTED_KEYS = 100

type Query = <O extends KeyOp>(op: O, request: HostRequest<O>) => Promise<HostResponse<O>>

export interface KeyCommandDeps {
  readonly config: Pick<PoolConfig, 'options'>
  readonly threads: Pick<Threads, 'first'>
  readonly processes: Pick<Processes, 'call' | 'attached'>
  readonly directory: Pick<Directory, 'live' | 'nodes'>
  readonly stream: Pick<PoolStream, 'spread' | 'caughtUp'>
}

export function keyCommands(deps: KeyCommandDeps): Handlers {
  const { config, processes, directory } = deps
  const queryLab = labQuery(deps)
  const queryAll = async <O extends KeyOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>[]> => {
    const [own, others] = await Promise.all([queryLab(op, request), processes.call(op, request, processes.attached)])
    return [own, ...others]
  }
  /** Whether a key counts. One held only by hung nodes, in a range that another serves, may have been deleted. */
  const counts = (): ((key: { id: Id; holders: string[] }) => boolean) => {
    const { live } = directory
    const ids = new Set(live.map(({ id }) => id))
    const isServed = (key: Id): boolean =>
      live.some(({ id, servedFrom }) => servedFrom !== null && inArc(servedFrom, key, id))
    return ({ id, holders }) => holders.some((holder) => ids.has(holder)) || !isServed(id)
  }
  /** Merges the responses of all hosts to `wide`. Without attached nodes, runs `request` as it is. */
  const ofAll = async <O extends KeyOp>(
    op: O,
    request: HostRequest<O>,
    merge: (answers: HostResponse<O>[]) => HostResponse<O> | Promise<HostResponse<O>>,
    wide = request
  ): Promise<HostResponse<O>> =>
    processes.attached.length === 0 ? queryLab(op, request) : merge(await queryAll(op, wide))
  /** Rows have no versions, so the histories decide where the hosts' pages disagree. */
  const reconciled = async (query: KeyQuery, pages: KeyPage[]): Promise<KeyPage[]> => {
    const owners = withoutReplacedClaims(directory.nodes).filter(({ servedFrom }) => servedFrom !== null)
    const past = query.past ?? { atMs: config.options.atMs(), wallMs: Date.now(), live: query.live ?? [] }
    const current = new Set(query.past?.live ?? owners.map(({ id }) => id))
    const histories = await Promise.all(
      disputedKeys(query, pages, current)
        .slice(-MAX_DISPUTED_KEYS)
        .map(async (key) => mergeHistories(1, await queryAll('keyHistory', { key, past, limit: 1 })))
    )
    return pages.map((page) => withNewestRows(page, histories))
  }
  return {
    keys: (request) => {
      const query = { ...request, live: directory.live.map(({ id }) => id) }
      // The list of a hung node's keys has no live holders.
      const isUnfiltered = request.past !== undefined || request.node !== null
      const merge = async (pages: KeyPage[]): Promise<KeyPage> =>
        mergeKeys(query, await reconciled(query, pages), isUnfiltered ? () => true : counts())
      return ofAll('keys', query, merge, { ...fromStart(query), owned: true })
    },
    losses: (query) => ofAll('losses', query, (pages) => mergeLosses(query, pages), fromStart(query)),
    records: async (request) => {
      const { attached } = processes
      if (attached.length === 0) return queryLab('records', request)
      const calls = attached.map((host) => processes.call('records', request, [host]))
      const [own, ...others] = await Promise.all([queryLab('records', request), ...calls])
      const unread = attached.flatMap(({ view }, i) => (others[i]?.length === 0 ? (view?.id ?? []) : []))
      const records = await mergeRecords([own, ...others.flat()].map((part) => part.records))
      // A query for the present lists no live nodes.
      return { records: request.past?.live.length ? records : records.filter(counts()), unread }
    },
    keyHistory: (request) => ofAll('keyHistory', request, (parts) => mergeHistories(request.limit, parts)),
    keyStretch: (request) =>
      ofAll('keyStretch', request, async (parts) => {
        // If one host's span starts later or from a snapshot, all of them must.
        const fromMs = Math.max(...parts.map((part) => part.fromMs))
        const isUneven = parts.some((part) => part.held !== null) && parts.some((part) => part.fromMs < fromMs)
        return mergeSpans(isUneven ? await queryAll('keyStretch', { ...request, fromMs, held: true }) : parts)
      })
  }
}

/** Queries the only thread, or the ring index. The first thread answers for times before that index existed. */
function labQuery(deps: KeyCommandDeps): Query {
  const { config, threads, directory, stream } = deps
  return async <O extends KeyOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>> => {
    const index = stream.spread?.index
    const { past, toMs } = request as { past?: PastTime; toMs?: number }
    const isBefore = index?.firstHasHistory === true && (past?.atMs ?? toMs ?? Infinity) < index.sinceMs
    if (index === undefined || isBefore) return threads.first.call(op, request)
    await stream.caughtUp()
    const ofIndex = keyAnswers(index.keys, () => directory.live.map(({ id }) => id), config.options.atMs)
    const answers: KeyAnswers = {
      ...ofIndex,
      keyHistory: async (query) => withEarlierHistory(deps, query, await ofIndex.keyHistory(query))
    }
    return answers[op](request)
  }
}

/** Prepends the first thread's history of a key to the history in the ring index. */
async function withEarlierHistory(
  { stream, threads }: KeyCommandDeps,
  query: HostRequest<'keyHistory'>,
  now: HostResponse<'keyHistory'>
): Promise<HostResponse<'keyHistory'>> {
  const { sinceMs = 0, firstHasHistory = false } = stream.spread?.index ?? {}
  const changes = now.changes.filter(({ atMs }) => atMs > sinceMs)
  if (!firstHasHistory) return { ...now, changes }
  const before = await threads.first.call('keyHistory', { ...query, past: { ...query.past, atMs: sinceMs } })
  const { fromMs, reason } = before
  const known = { fromMs, ...(reason === undefined ? {} : { reason }) }
  return { ...now, changes: [...before.changes, ...changes].slice(-query.limit), ...known }
}
