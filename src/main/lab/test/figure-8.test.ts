/** The scenario of figure 8, with the bug that it warns of. */
import { readFileSync } from 'node:fs'
import { afterEach, expect, test } from 'vitest'
import { type AnyService, SERVICE_FACTORIES } from '../../chord/services/registry'
import { RaftGroup } from '../../chord/services/raft/group'
import { readScenario } from '../../scenario/read'
import { playOnLab } from '../../cli/commands/scenario-run'
import { GROUP_MUTANTS } from '../../model-check/test/mutants/raft-table'
import { labClient } from '../lab-client'
import { inlineLab } from './testing'

const FILE = new URL('../../../../resources/scenarios/raft-figure-8.jsonc', import.meta.url)
const right = SERVICE_FACTORIES.raft
const lab = inlineLab()

afterEach(async () => {
  SERVICE_FACTORIES.raft = right
  await lab.close()
})

test('a Raft leader that commits entries of earlier terms by counting replicas violates R4 on real nodes', async () => {
  const { countAppend } = GROUP_MUTANTS.get('old-terms-counted')!.rules!
  SERVICE_FACTORIES.raft = (context) => new RaftGroup(context as never, { countAppend }) as unknown as AnyService
  const scenario = readScenario(readFileSync(FILE, 'utf8'))
  // It commits entry 7, which a correct leader does not. That alone must not end the run.
  const isAbout = (expected: unknown): boolean => JSON.stringify(expected ?? '').includes('"role":"leader","commit":6')
  const steps = scenario.steps.map(({ expect: expected, ...step }) =>
    expected === undefined || isAbout(expected) ? step : { ...step, expect: expected }
  )
  const { failures } = await playOnLab(labClient(lab), { ...scenario, steps }, 'raft-figure-8.jsonc')
  expect(failures.join()).toContain('R4')
})
