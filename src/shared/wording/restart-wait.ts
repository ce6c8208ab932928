/** The wording of a ring that waits for data folders, for the logs, `status`, the window and refusals. */
import { MAX_BITS } from '../ring/limits'
import type { NodeRef } from '../model/types'
import { JOIN_BLOCKED, RING_RESTARTING } from '../model/restarting'

/**
 * `down`: nothing listens at its address. `silent`: it may still run. `other-folder`: it runs without the folder.
 * `other-release`: it runs, with another protocol version.
 */
export const ABSENCES = ['down', 'silent', 'other-folder', 'other-release'] as const

/** Starts the error of a link between nodes with different protocol versions. */
export const TWO_RELEASES = 'nodes of two releases: '

/** A node that a restarting ring waits for. */
export interface MissingNode {
  readonly node: NodeRef
  readonly why: (typeof ABSENCES)[number]
}

/** What a command of `torus-lab` needs to reach a node. */
export interface RestartSetup {
  readonly bits: number
  readonly hasToken?: boolean | undefined
  readonly hasTls?: boolean | undefined
}

/** Leaves room for a key in the 1 KiB that a text may have on the wire. */
const MAX_CHARS = 900

/** How to run a command of `torus-lab` by way of the node at `at`. */
function commandAdvice(command: string, at: string, { bits, hasToken, hasTls }: RestartSetup): string {
  const options = `${bits === MAX_BITS ? '' : ` --bits ${bits}`}${hasTls === true ? ' --tls DIR' : ''}`
  const needs = [
    ...(hasToken === true ? ["an admin's token in TORUS_LAB_RING_TOKEN"] : []),
    ...(hasTls === true ? ["an admin's certificate in DIR"] : [])
  ]
  return `run "torus-lab ${command} --at ${at}${options}"${needs.length === 0 ? '' : `, with ${needs.join(' and ')}`}`
}

const goneAdvice = (address: string, at: string, setup: RestartSetup): string =>
  commandAdvice(`gone ${address}`, at, setup)

function listOf(missing: readonly MissingNode[], most: number): string {
  const listed = missing.slice(0, most).map(({ node }) => node.address)
  return listed.join(', ') + (missing.length > most ? ` and ${missing.length - most} more` : '')
}

const REMEDIES: Readonly<Record<MissingNode['why'], (nodes: string) => string>> = {
  down: (nodes) => `Start ${nodes}.`,
  silent: (nodes) => `Start, resume or reconnect ${nodes}.`,
  'other-folder': (nodes) => `Check the --data of ${nodes}, which came back with another folder.`,
  'other-release': (nodes) => `Another release still runs at ${nodes}: stop it, and start this one there.`
}

/** Why the node at `at` serves no request, and what its operator can do. */
export function restartText(missing: readonly MissingNode[], at: string, setup: RestartSetup): string {
  if (missing.length === 0) return `${RING_RESTARTING}: its nodes are still handing in their records`
  const lost = missing.find(({ why }) => why !== 'other-release')
  const advice = lost === undefined ? '' : ` If a folder is lost for good, ${goneAdvice(lost.node.address, at, setup)}`
  const textWith = (most: number): string => {
    const remedies = ABSENCES.flatMap((why) => {
      const some = missing.filter((one) => one.why === why)
      return some.length === 0 ? [] : REMEDIES[why](listOf(some, most))
    })
    const problem = `${RING_RESTARTING}: it serves nothing until all its data folders are back.`
    return `${problem} ${remedies.join(' ')}${advice}`
  }
  let most = Math.min(missing.length, 32)
  while (most > 1 && textWith(most).length > MAX_CHARS) most--
  return textWith(most).slice(0, MAX_CHARS)
}

/** Why a node cannot join its running ring, of which only the node at `at` answers. */
export function blockedText(silent: readonly MissingNode[], at: string, setup: RestartSetup): string {
  const advice = `For advice on a lost machine, ${commandAdvice('status', at, setup)}`
  const text = `${JOIN_BLOCKED}: only ${at} answers. Resume, reconnect or stop ${listOf(silent, 3)}. ${advice}`
  return text.slice(0, MAX_CHARS)
}

/** Says that the next restart would wait for a folder that no node of the running ring has. */
export function absentText({ address }: NodeRef, at: string, setup: RestartSetup): string {
  const problem = `The next restart of the ring will wait for the data folder that ${address} had.`
  return `${problem} Start that node with it. If it is lost for good, ${goneAdvice(address, at, setup)}.`
}
