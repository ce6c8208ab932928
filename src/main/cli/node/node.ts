/** `node`: one node in this process, alone or on the ring of others, until a signal ends it. */
import type { Command } from 'commander'
import { type Id, idSpace, isId, type IdSpace, parseId } from '../../../shared/ids'
import { DEFAULT_REPLICAS, MAX_PERIOD_MS, MIN_PERIOD_MS } from '../../../shared/limits'
import type { NodeRef } from '../../../shared/model'
import { plural } from '../../../shared/util/words'
import { messageOf } from '../../../shared/util/errors'
import { ChordError } from '../../chord/errors'
import { apiAnnouncement } from '../../startup/api-options'
import { copiesIn, OptionError, wholeNumber } from '../../startup/options'
import { Enrollment } from '../../host/remote/enrollment'
import { LabFailure } from '../../host/failure'
import { hashId } from '../../rpc/wire/hash'
import type { RingToEnter } from '../../host/remote/child-process'
import { nodeRest } from '../../gateway/rest/node-rest'
import type { Rest } from '../../gateway/rest/rest'
import type { Credentials } from '../../rpc/security/credentials'
import { addressOf, allowNetwork } from '../../rpc/security/address'
import { RingServer } from '../../rpc/server/server'
import { DiskError } from '../../store/disk-error'
import { openOrRecover } from '../../store/recovery'
import type { ManagedStore } from '../../store/managed-store'
import { version } from '../../../../package.json'
import { type ApiFlags, readApi, withApi } from '../api-flags'
import { parseAddress, parseDuration, parseListen } from '../address'
import { findContacts } from './contacts'
import { secretIn, torusTokenOf } from '../../startup/secret-file'
import { untilStopRequested } from '../stop'
import { NodeProcess, type NodeNotice } from './process'
import { readObservers } from './observers'
import { coloured, remark, printLine, printJson } from '../terminal'
import { enrollOf, type RingFlags, ringCredentials } from '../commands/token'

const MAX_LEAVE_MS = 3_600_000

interface NodeFlags extends RingFlags {
  listen: string
  join?: string[]
  peers?: string[]
  id?: string
  hashedIds?: boolean
  bits: string
  successors: string
  stabilize: string
  leaveWithin: string
  replicas?: string
  data?: string
  passphraseFile?: string
  torusToken?: string
  observers?: string
  json?: boolean
}

type Flags = NodeFlags & ApiFlags

/** Adds the command to a parser; `finish` takes the exit code. */
export function addNodeCommand(program: Command, finish: (code: Promise<number>) => Promise<void>): void {
  const command = program
    .command('node')
    .description('run one node in this process until a signal ends it')
    .option(
      '--listen <address>',
      'host:port to serve at, or a port of 127.0.0.1; port 0 is any free one',
      '127.0.0.1:0'
    )
    .option('--join <address...>', 'host:port of nodes whose ring to join; without it the node begins a ring')
    .option(
      '--peers <network...>',
      'also take nodes of these networks for peers, such as 10.244.0.0/16 or *.ring.example'
    )
    .option('--id <hex>', "id on the circle (the hash of the node's address)")
    .option('--hashed-ids', 'take only nodes for peers whose id is the hash of their address')
    .option('--bits <n>', 'width of ids, the same for all nodes of a ring', '160')
    .option('--successors <n>', 'length of the successor list', '8')
    .option(
      '--replicas <n>',
      `copies of each record (as many as the ring that it joins; ${DEFAULT_REPLICAS} for a new one)`
    )
    .option('--stabilize <time>', 'pause between rounds of a quiet ring', '2s')
    .option('--leave-within <time>', 'how long handing the keys over may take when it stops', '10s')
    .option('--data <folder>', 'keep its keys in this folder, and its id with them; without it they are in memory')
    .option('--passphrase-file <file>', 'encrypt what the data folder holds with the passphrase in this file')
    .option('--ring-secret <file>', 'turn away whoever shows no token of this secret; made when it is missing')
    .option(
      '--observers <file>',
      'let whoever shows a token of this secret observe the node; - reads it from standard input, whose end ends the node'
    )
    .option(
      '--tls <folder>',
      "speak TLS alone, with certificates of the ring's authority in this folder; made when missing"
    )
    .option('--torus-token <file>', 'token that nodes of Torus show each other (their -auth-token)')
    .option('--json', 'say what happens as one JSON object a line')
  withApi(command).action((flags: Flags) => finish(runNode(flags)))
}

async function runNode(flags: Flags): Promise<number> {
  if (flags.observers !== undefined && flags.ringSecret !== undefined)
    throw new OptionError('--observers cannot stand beside --ring-secret, which holds for observers too')
  if (flags.hashedIds === true && flags.id !== undefined)
    throw new OptionError('--hashed-ids cannot stand beside --id, which chooses one')
  const options = read(flags)
  allowPeers(flags.peers ?? [])
  const api = readApi(flags)
  const { torusToken } = options
  const told = flags.observers === undefined ? undefined : await readObservers(flags.observers)
  const running: { node?: NodeProcess } = {}
  const asked = untilStopRequested(() => running.node?.describeKeysAtRisk ?? 'the node was not on a ring yet')
  const server = await listen(options, told?.ring)
  const { credentials } = server
  const observers = told?.observers ?? credentials
  let self: NodeRef
  let contacts: NodeRef[]
  let replicas: number
  let store: ManagedStore | undefined
  try {
    const kept = await openData(flags, options, server.address)
    store = kept?.store
    self = { id: kept?.id ?? options.id ?? hashId(options.space, server.address), address: server.address }
    const found = await findContacts(options.join, self, options.space, credentials, torusToken)
    contacts = found.refs
    replicas = options.replicas ?? found.copies ?? DEFAULT_REPLICAS
  } catch (cause) {
    server.crash()
    await store?.end()
    throw cause
  }
  const tell = flags.json === true ? printJson : sayPlainly
  const process = new NodeProcess(
    server,
    self,
    {
      ...options,
      credentials,
      replicas,
      store,
      observers,
      enroll: enrollOf(flags, credentials),
      hashedIds: flags.hashedIds
    },
    tell
  )
  running.node = process
  const rest = api === null ? null : nodeRest(process.source, { ...api.settings, host: api.host, version })
  // The door first: a node whose door cannot be had joins nobody.
  try {
    if (rest !== null && api !== null) await process.setHttpPort(await openRest(rest, api))
    if (observers !== undefined) tell({ event: 'listening', ...self })
    const over = Promise.race([asked, process.ended])
    const joined = await Promise.race([process.start(contacts), over.then(() => 'over' as const)])
    if (joined !== 'over') await over
    return await process.stop(options.leaveMs)
  } catch (cause) {
    await process.abandon()
    await store?.end()
    throw cause
  } finally {
    await rest?.close()
  }
}

/** Binds the server, for a ring whose nodes have to vouch with what they give. Throws OptionError. */
async function listen(
  { space, credentials, torusToken, listen: at }: Options,
  ring?: RingToEnter
): Promise<RingServer> {
  const shown = { token: ring?.token ?? '', tls: ring?.tls && { ...ring.tls, revoked: new Set<string>() } }
  try {
    const seat = ring === undefined ? {} : await new Enrollment(ring.nodes, shown).nextCredentials()
    return await RingServer.bind({ space, credentials, torusToken, ...at, ...seat })
  } catch (cause) {
    if (cause instanceof OptionError) throw cause
    throw new OptionError(
      cause instanceof LabFailure ? cause.message : `cannot listen: ${ChordError.from(cause).message}`
    )
  }
}

/** The folder's records and the id that they belong to, which is this node's from its first start on. */
async function openData(
  { data: folder, passphraseFile }: NodeFlags,
  { id, space }: Options,
  address: string
): Promise<{ store: ManagedStore; id: Id } | null> {
  if (folder === undefined) {
    if (passphraseFile === undefined) return null
    throw new OptionError(`--passphrase-file wants a data folder: --data (${passphraseFile})`)
  }
  const passphrase = passphraseFile === undefined ? undefined : secretIn(passphraseFile, 'passphrase')
  try {
    const kept = await openOrRecover(folder, id ?? undefined, {
      onError: (text) => remark(`torus-lab node: ${text}`),
      passphrase
    })
    const own = kept.node ?? hashId(space, address)
    if (!isId(space, own)) {
      await kept.store.end()
      throw new OptionError(`data folder belongs to a node of another ring: ${own}: ${folder}`)
    }
    // Ids of several widths have as many digits; those of the keys tell them apart.
    const [first] = kept.store.range('', '')
    if (first !== undefined && first.keyId !== hashId(space, first.key)) {
      await kept.store.end()
      throw new OptionError(`data folder holds keys of a ring with other --bits than ${space.bits}: ${folder}`)
    }
    await kept.store.claim(own)
    return { store: kept.store, id: own }
  } catch (cause) {
    throw cause instanceof DiskError ? new OptionError(cause.message) : cause
  }
}

/** Opens the node's HTTP door, and says where it is. */
async function openRest(
  rest: Rest,
  { host, port, settings }: NonNullable<ReturnType<typeof readApi>>
): Promise<number> {
  const bound = await rest.listen(port).catch((cause: Error) => {
    throw new OptionError(`cannot serve HTTP: ${cause.message}`)
  })
  remark(apiAnnouncement(host, bound, settings))
  return bound
}

interface Options {
  readonly listen: { host: string; port: number }
  readonly join: readonly string[]
  readonly space: IdSpace
  readonly id: Id | null
  readonly successors: number
  readonly replicas: number | undefined
  readonly stabilizeMs: number
  readonly leaveMs: number
  readonly credentials: Credentials | undefined
  readonly torusToken: string | undefined
}

function read(flags: NodeFlags): Options {
  const space = idSpace(wholeNumber('bits', flags.bits, { least: 3, most: 160, fallback: 160 }))
  const stabilizeMs = parseDuration('--stabilize', flags.stabilize, MAX_PERIOD_MS)
  if (stabilizeMs < MIN_PERIOD_MS) {
    throw new OptionError(`--stabilize is less than ${MIN_PERIOD_MS} ms: ${flags.stabilize}`)
  }
  return {
    listen: parseListen(flags.listen),
    join: (flags.join ?? []).map((text) => addressOf(parseAddress('--join', text))),
    space,
    id: flags.id === undefined ? null : idOf(space, flags.id),
    successors: wholeNumber('successors', flags.successors, { least: 1, most: 64, fallback: 8 }),
    replicas: copiesIn(flags.replicas),
    stabilizeMs,
    leaveMs: parseDuration('--leave-within', flags.leaveWithin, MAX_LEAVE_MS),
    credentials: ringCredentials(flags),
    torusToken: torusTokenOf(flags.torusToken)
  }
}

function allowPeers(networks: readonly string[]): void {
  for (const network of networks) {
    if (!allowNetwork(network))
      throw new OptionError(`--peers is no network such as 10.244.0.0/16 or *.ring.example: ${network}`)
  }
}

function idOf(space: IdSpace, text: string): Id {
  try {
    return parseId(space, text)
  } catch (cause) {
    throw new OptionError(`--id: ${messageOf(cause)}`)
  }
}

function sayPlainly(told: NodeNotice): void {
  if (told.event === 'running') {
    printLine(`Node ${told.id} ${told.joined ? 'has joined the ring' : 'begins a ring'}: ${told.address}`)
    printLine('Ctrl+C hands its keys over and stops it.')
  } else if (told.event === 'listening') {
    printLine(`Observers find node ${told.id} at ${told.address}`)
  } else if (told.event === 'stopped') {
    printLine(`Handed over ${plural(told.handedOver, 'key')}.`)
    if (told.kept > 0) printLine(`Kept ${plural(told.kept, 'key')} on disk: ${told.reason}`)
    if (told.lost > 0)
      remark(coloured(`${plural(told.lost, 'key')} could not be handed over: ${told.reason}`, 'red', process.stderr))
  } else if (told.event === 'peer-dead') printLine(`${told.peer} does not answer (${told.evidence})`)
  else if (told.event === 'refused') {
    const times = told.count === 1 ? '' : ` (${told.count} times)`
    printLine(`refused ${told.method === '' ? 'a connection' : told.method} from ${told.from}: ${told.reason}${times}`)
  } else printLine(`${told.event} ${told.now}`)
}
