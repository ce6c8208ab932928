/** Runs a scenario to its end, on real nodes or in the simulator. */
import { idSpace } from '../../../shared/ids'
import type { Scenario } from '../../../shared/formats/scenario'
import { Engine } from '../../scenario/engine'
import { Film } from '../../scenario/film'
import { LabDriver, type LabClient } from '../../scenario/lab-driver'
import { playAgainstMutants } from '../../scenario/mutants'
import type { RunReport } from '../../scenario/report'
import { SimDriver } from '../../scenario/sim-stage'
import { DEFAULT_BITS } from '../../scenario/driver'

/** Runs on a lab, replacing its ring, until done or `stop`. The report of a failed run includes a film. */
export async function playOnLab(
  lab: LabClient,
  scenario: Scenario,
  file: string,
  stop?: AbortSignal
): Promise<RunReport> {
  const driver = new LabDriver(lab)
  const film = new Film()
  try {
    const engine = new Engine(scenario, driver, undefined, film)
    stop?.addEventListener('abort', () => engine.cancel(), { once: true })
    const { outcome, failures, tookMs } = await engine.run()
    const { name, seed } = scenario
    const run = { file, name, where: 'real nodes', seed, outcome, failures, tookMs } as const
    return outcome === 'failed' ? { ...run, film: filmed(film, scenario) } : run
  } finally {
    await driver.close()
  }
}

/** Runs in a fresh simulation. */
export async function playSimulated(scenario: Scenario, file: string, film?: Film): Promise<RunReport> {
  const { outcome, failures, tookMs } = await new Engine(scenario, new SimDriver(), undefined, film).run()
  const { name, seed } = scenario
  const run = { file, name, where: 'simulator', seed, tookMs } as const
  if (outcome !== 'passed' || scenario.mutants === undefined) return { ...run, outcome, failures }
  const against = playAgainstMutants(scenario)
  return { ...run, outcome: against.failures.length > 0 ? 'failed' : 'passed', ...against }
}

/** Adds a film to a failed simulated run by replaying its seed. */
export async function withFilm(run: RunReport, scenario: Scenario): Promise<RunReport> {
  if (run.outcome !== 'failed') return run
  const film = new Film()
  await playSimulated(scenario, run.file, film)
  return { ...run, film: filmed(film, scenario) }
}

const filmed = ({ frames }: Film, { settings }: Scenario): RunReport['film'] => ({
  frames,
  space: idSpace(settings.bits ?? DEFAULT_BITS)
})
