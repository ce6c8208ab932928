import { expect, it } from 'vitest'
import { type Awaited, ConformanceSession } from '../session'
import { type Change, startChanged } from './changed-node-testing'
import { MUTANTS, RIGHT } from './mutants'
import { runChecks } from '../run-checks'

/** How long a wrong node may take for what it never does, ms. For all else it has the time that a busy machine needs. */
const NEVER_MS = 500
const PATIENT = { answerMs: 60_000, doesWithinMs: 60_000 }

/** Ends with the first flaw, which is the one that the author of a node reads first. */
class Until extends ConformanceSession {
  readonly #says: string

  constructor(address: string, says: string) {
    super(address, PATIENT)
    this.#says = says
  }

  override within<T>(look: () => Promise<T> | T, isRight: (got: T) => boolean, told: Awaited, ms?: number) {
    return super.within(look, isRight, told, told.message === this.#says ? NEVER_MS : ms)
  }

  override report(...args: Parameters<ConformanceSession['report']>): void {
    super.report(...args)
    throw new Error('a flaw')
  }
}

async function firstFlaw(changes: readonly Change[], check: string, says: string) {
  const node = await startChanged(changes)
  const session = new Until(node.address, says)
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

it.concurrent.each(MUTANTS)('names it when a node $name', async ({ changes, check, field, message: says }) => {
  const [method, ...rest] = field.split(' ')
  expect(await firstFlaw(changes, check, says)).toMatchObject({ method, field: rest.join(' '), says })
})
