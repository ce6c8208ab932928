/** Commands that list, validate, run and record scenarios. */
import type { Responses } from '../../../shared/api/contract'
import type { Scenario } from '../../../shared/formats/scenario'
import { TextError } from '../../../shared/util/text'
import type { ScenarioView } from '../../../shared/model/types'
import { ValidationError } from '../../util/commented-json'
import { failureOf, LabFailure } from '../../host/protocol/failure'
import { Engine } from '../../scenario/engine'
import { LabDriver, type LabClient } from '../../scenario/lab-driver'
import { readScenario } from '../../scenario/read'
import type { Commands } from './types'
import { ActionWatcher } from '../scenarios/action-watcher'
import type { LabContext } from '../lab-context'
import { outlineOf, ScenarioGuide, withLabels } from '../scenarios/scenario-guide'
import { ScenarioTime } from '../scenarios/scenario-time'
import { shippedScenarios } from '../scenarios/shipped-scenarios'

/** `client` reaches the same lab through its API, so a scenario can do no more than a window can. */
export function scenarioCommandsOf(lab: LabContext, client: LabClient): Commands<'scenario'> {
  const { model } = lab
  let running: { stop(): void; guide: ScenarioGuide | null; ended: Promise<void> } | null = null

  return {
    'scenario.list': () => ({ scenarios: shippedScenarios() }),
    'scenario.check': ({ text }) => check(text),
    'scenario.run': ({ text, guided = false }) => {
      if (running !== null) throw new LabFailure('conflict', `scenario is running: ${model.scenario?.name ?? ''}`)
      const scenario = read(text)
      return lab.act('scenario.run', `scenario ${scenario.name}`, [], async () => {
        model.setScenario(viewOf(scenario, model.atMs()))
        const start = new AbortController()
        const time = new ScenarioTime(model)
        const driver = new LabDriver(time.watching(onOwnRing(lab, client, start.signal)), time.timers)
        const engine: Engine = new Engine(scenario, driver, ({ step, caption }) =>
          model.setScenario({ ...model.scenario!, step, caption: withLabels(caption, engine.ring) })
        )
        const guide = guided ? new ScenarioGuide(scenario, model, engine) : null
        const ended = play(lab, engine, driver, guide).finally(() => {
          running = null
          time.close()
        })
        const stop = (): void => {
          start.abort('the scenario was stopped')
          engine.cancel()
        }
        running = { stop, guide, ended }
        return { scenario: model.scenario! }
      })
    },
    'scenario.next': () => {
      if (running?.guide?.next() !== true) throw new LabFailure('conflict', 'no guided scenario is waiting')
      return {}
    },
    'scenario.stop': async () => {
      const now = running
      if (now === null) throw new LabFailure('not-found', 'no scenario is running')
      return lab.act('scenario.stop', `stop scenario ${model.scenario?.name ?? ''}`, [], async () => {
        now.stop()
        await now.ended
        return {}
      })
    },
    'scenario.record': async ({ on }) => {
      const watcher = lab.scenarioRecording.watcher
      if (on) {
        if (watcher !== null) {
          const ended = 'an ended recording has not been fetched: send scenario.record with on: false'
          throw new LabFailure(
            'conflict',
            model.state().hasEndedRecording ? ended : 'scenario is already being recorded'
          )
        }
        if (model.live().length === 0 || lab.ring.signal.aborted)
          throw new LabFailure('conflict', 'no ring to record: 0 live nodes')
        lab.scenarioRecording.watcher = new ActionWatcher(lab, () => model.setActionRecording('ended'))
        model.setActionRecording('on')
        await lab.scenarioRecording.watcher.started
        return { recording: true, text: null }
      }
      if (watcher === null) throw new LabFailure('not-found', 'no scenario is being recorded')
      lab.scenarioRecording.watcher = null
      model.setActionRecording('off')
      return { recording: false, ...(await watcher.finish()) }
    }
  }
}

function check(text: string): Responses['scenario.check'] {
  try {
    const scenario = readScenario(text)
    return { name: scenario.name, flaws: [], outline: outlineOf(scenario) }
  } catch (cause) {
    if (!(cause instanceof TextError)) throw cause
    const issues =
      cause instanceof ValidationError ? cause.issues : [{ line: 1, column: 1, path: '', message: cause.message }]
    const words = (path: string, message: string): string => (path === '' ? message : `${path}: ${message}`)
    return {
      name: null,
      flaws: issues.map(({ line, column, path, message }) => ({ line, column, message: words(path, message) }))
    }
  }
}

/** Ties a scenario's commands to the ring that it starts. `start` aborts if it is stopped before that. */
function onOwnRing(lab: LabContext, client: LabClient, start: AbortSignal): LabClient {
  let ring = start
  return {
    ...client,
    async call(command, request) {
      const reply = await client.call(command, request, ring)
      if (command === 'snapshot.restore' && reply.ok) ring = lab.ring.signal
      return reply
    }
  }
}

async function play(lab: LabContext, engine: Engine, driver: LabDriver, guide: ScenarioGuide | null): Promise<void> {
  const { model } = lab
  const startedMs = driver.nowMs()
  const end = (outcome: Exclude<ScenarioView['state'], 'running'>, failures: readonly string[]): void => {
    guide?.next()
    const view = { ...model.scenario!, state: outcome, failures: [...failures], tookMs: driver.nowMs() - startedMs }
    model.setScenario(view)
    const why = failures.length === 0 ? '' : `: ${failures[0]}`
    model.emit({ type: 'user', action: 'scenario.end', text: `scenario ${view.name} ${outcome}${why}`, nodes: [] })
  }
  try {
    const { outcome, failures } = await engine.run(guide).finally(() => driver.close())
    // A scenario that is stopped while its ring starts has not ended until the lab is free to bring the user's back.
    if (outcome === 'cancelled') await lab.ring.filled()
    end(outcome, failures)
  } catch (cause) {
    end('failed', [failureOf(cause).message])
  }
}

function read(text: string): Scenario {
  try {
    return readScenario(text)
  } catch (cause) {
    if (cause instanceof TextError) throw new LabFailure('invalid', cause.message)
    throw cause
  }
}

function viewOf({ name, seed, steps }: Scenario, startedAtMs: number): ScenarioView {
  const progress = { step: 0, steps: steps.length, caption: '' }
  return { name, seed, state: 'running', ...progress, failures: [], startedAtMs, tookMs: null }
}
