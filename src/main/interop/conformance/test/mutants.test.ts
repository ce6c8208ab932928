import { expect, it } from 'vitest'
import { type Awaited, ConformanceSession } from '../session'
import { type Change, startChanged } from './changed-node-testing'
import { MUTANTS, RIGHT } from './mutants'
import { runChecks } from '../run-checks'

/** How long to wait for the action that a mutant never takes. All other waits allow for a busy machine. */
const NEVER_MS = 500
const PATIENT = { answerMs: 60_000, doesWithinMs: 60_000 }

/** Stops at the first violation, which is the one that a node's author reads first. */
class Until extends ConformanceSession {
  readonly #message: string

  constructor(address: string, message: string) {
    super(address, PATIENT)
    this.#message = message
  }

  override within<T>(poll: () => Promise<T> | T, isRight: (got: T) => boolean, awaited: Awaited, ms?: number) {
    return super.within(poll, isRight, awaited, awaited.message === this.#message ? NEVER_MS : ms)
  }

  override report(...args: Parameters<ConformanceSession['report']>): void {
    super.report(...args)
    throw new Error('a violation')
  }
}

async function firstViolation(changes: readonly Change[], check: string, message: string) {
  const node = await startChanged(changes)
  const session = new Until(node.address, message)
  try {
    await runChecks(session, undefined, check)
  } catch (error) {
    if (session.violations.length === 0) throw error
  } finally {
    session.close()
    node.stop()
  }
  return session.violations[0]
}

it.concurrent.each(RIGHT)('finds nothing wrong with a node that $name', async ({ changes }) => {
  const node = await startChanged(changes)
  const session = new ConformanceSession(node.address, PATIENT)
  try {
    await runChecks(session)
    expect(session.violations).toEqual([])
  } finally {
    session.close()
    node.stop()
  }
})

it.concurrent.each(MUTANTS)('reports the violation when a node $name', async ({ changes, check, field, message }) => {
  const [method, ...rest] = field.split(' ')
  expect(await firstViolation(changes, check, message)).toMatchObject({ method, field: rest.join(' '), says: message })
})
