/** Finds the account behind a TCP socket of this machine, in the tables that Linux keeps in `/proc/self/net`. */
import { readFileSync } from 'node:fs'
import { isIPv4, type Socket } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'

/**
 * Who opened a connection. `trusted`: this process's account or root, a Windows program under WSL, or anyone if the
 * system has no usable tables.
 * `closed`: the caller has closed its socket, which then has no owner. `unknown`: the tables do not list the caller. A
 * number is the uid of another account.
 */
export type Caller = 'trusted' | 'closed' | 'unknown' | number

type Ends = Pick<Socket, 'localAddress' | 'localPort' | 'remoteAddress' | 'remotePort'>
type TableName = 'tcp' | 'tcp6'
/** The text of a file in `/proc/self/net`: empty if the system has none, and null if it hides the file. */
type ReadTable = (name: TableName | 'dev') => string | null

interface Row {
  readonly state: string
  readonly uid: number
  /** 0 once the socket is closed. Its uid may then read 0 too, which must not pass for root. */
  readonly inode: number
}

const ROOT = 0
const ESTABLISHED = '01'
const LISTEN = '0A'
/** A table is not a snapshot, and may skip a row while other sockets come and go. */
const READS = 3
/** The interface through which WSL's mirrored mode brings in the loopback traffic of Windows. */
const WSL_LOOPBACK = /^ *loopback0:/m
const LOOPBACK_ADDRESS = /^((::ffff:)?127\.|::1$)/
const NO_CHECK =
  "torus-lab: the account check is off, because /proc/self/net/tcp does not list this process's sockets: every account on this machine can reach its nodes"

const readTable: ReadTable = (name) => {
  try {
    // A /proc that is mounted with `subset=pid` has no /proc/net.
    return readFileSync(`/proc/self/net/${name}`, 'latin1')
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    if (code === 'ENOENT') return ''
    if (code === 'EACCES' || code === 'EPERM') return null
    // Other errors, such as EMFILE, must not turn the check off.
    throw cause
  }
}

const isTrusted = (uid: number): boolean => uid === ROOT || uid === process.geteuid?.()
const hex = (value: number, digits: number): string => value.toString(16).toUpperCase().padStart(digits, '0')

/** An address as each table writes it: in words of 32 bits, in this machine's byte order. */
function spellingsOf(address: string): Partial<Record<TableName, string>> {
  const canonical = new URL(`http://[${isIPv4(address) ? `::ffff:${address}` : address.replace(/%.*/, '')}]`).hostname
  const [head = [], tail = []] = canonical
    .slice(1, -1)
    .split('::')
    .map((part) => part.split(':').filter(Boolean))
  const groups = [...head, ...Array<string>(8 - head.length - tail.length).fill(''), ...tail]
  const bytes = Uint8Array.from(Buffer.from(groups.map((group) => group.padStart(4, '0')).join(''), 'hex'))
  const tcp6 = Array.from(new Uint32Array(bytes.buffer), (word) => hex(word, 8)).join('')
  // Java and gRPC's C core reach an IPv4 address through an IPv6 socket, so it may be in either table.
  return /^\[::ffff:\w+:\w+\]$/.test(canonical) ? { tcp: tcp6.slice(-8), tcp6 } : { tcp6 }
}

/** One reading of the tables. Each is read when it is first needed. */
class Tables {
  /** Whether the system has refused a table, which may list any socket. */
  isPartial = false
  readonly #read: ReadTable
  readonly #texts: Partial<Record<TableName, string>> = {}

  constructor(read: ReadTable) {
    this.#read = read
  }

  /** The socket at the local end of this connection. */
  connected({ localAddress = '', localPort = 0, remoteAddress = '', remotePort = 0 }: Ends): Row | undefined {
    const [local, remote] = [spellingsOf(localAddress), spellingsOf(remoteAddress)]
    return this.#find((name) => `: ${local[name]}:${hex(localPort, 4)} ${remote[name]}:${hex(remotePort, 4)} `)
  }

  /** A socket that listens on this port, at any address. */
  listening(port: number): Row | undefined {
    return this.#find((name) => `:${hex(port, 4)} ${hex(0, name === 'tcp' ? 8 : 32)}:0000 ${LISTEN} `)
  }

  #find(textIn: (name: TableName) => string): Row | undefined {
    for (const name of ['tcp', 'tcp6'] as const) {
      const table = (this.#texts[name] ??= this.#textOf(name))
      const at = table.indexOf(textIn(name))
      if (at < 0) continue
      const line = table.slice(table.lastIndexOf('\n', at), table.indexOf('\n', at))
      const [, , , state = '', , , , uid, , inode] = line.trim().split(/ +/)
      return { state, uid: Number(uid), inode: Number(inode) }
    }
    return undefined
  }

  #textOf(name: TableName): string {
    const text = this.#read(name)
    this.isPartial ||= text === null
    return text ?? ''
  }
}

/** Identifies the callers of this thread's servers. */
export class Callers {
  readonly #read: ReadTable
  #next: Promise<Tables> | null = null
  #readingMs = 0
  /** Some sandboxes and emulators have tables that omit sockets. One listener of ours proves that these do not. */
  #areTablesUsable = false
  #hasWarned = false

  constructor(read = readTable) {
    // An asynchronous read would take a turn of a busy event loop for each page of a table.
    this.#read = (name) => {
      const startMs = performance.now()
      const text = read(name)
      this.#readingMs += performance.now() - startMs
      return text
    }
  }

  /** Who opened a connection that a listening server has accepted. Never rejects. */
  async of({ localAddress, localPort = 0, remoteAddress, remotePort }: Ends): Promise<Caller> {
    if (localAddress === undefined || remoteAddress === undefined) return 'closed'
    const ours = { localAddress, localPort, remoteAddress, remotePort }
    const theirs = {
      localAddress: remoteAddress,
      localPort: remotePort,
      remoteAddress: localAddress,
      remotePort: localPort
    }
    let isOpen = true
    let isPartial = false
    try {
      for (let i = 0; i < READS; i++) {
        const tables = await this.#freshTables()
        this.#areTablesUsable ||= tables.listening(localPort) !== undefined
        if (!this.#areTablesUsable) continue
        const row = tables.connected(theirs)
        if (row !== undefined) return row.inode === 0 ? 'closed' : isTrusted(row.uid) ? 'trusted' : row.uid
        isOpen = tables.connected(ours)?.state === ESTABLISHED
        isPartial ||= tables.isPartial
      }
      if (!this.#areTablesUsable) return this.#unchecked()
      if (!isOpen) return 'closed'
      // Under WSL, the sockets of Windows programs are in no table.
      const isWindows = !isPartial && LOOPBACK_ADDRESS.test(remoteAddress) && WSL_LOOPBACK.test(this.#read('dev') ?? '')
      return isWindows ? 'trusted' : 'unknown'
    } catch {
      return 'unknown'
    }
  }

  #unchecked(): Caller {
    if (!this.#hasWarned) console.error(NO_CHECK)
    this.#hasWarned = true
    return 'trusted'
  }

  /** Connections share a reading, and wait as long as the last one took, so a flood gets at most half of the thread. */
  #freshTables(): Promise<Tables> {
    return (this.#next ??= pause(this.#readingMs).then(() => {
      this.#next = null
      this.#readingMs = 0
      return new Tables(this.#read)
    }))
  }
}

const callers = new Callers()

/** Who opened a connection that a listening server has accepted. Never rejects. */
export const callerOf = (socket: Ends): Promise<Caller> =>
  process.platform === 'linux' ? callers.of(socket) : Promise.resolve('trusted')

/** The uid that listens on a port of this machine, if its nodes would not trust this process; otherwise null. */
export function distrustfulAccountAt(port: number): number | null {
  const uid = process.platform === 'linux' ? new Tables(readTable).listening(port)?.uid : undefined
  return uid === undefined || [ROOT, uid].includes(process.geteuid?.() ?? ROOT) ? null : uid
}
