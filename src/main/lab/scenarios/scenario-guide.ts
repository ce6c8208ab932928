/** Paces a guided scenario: it waits for the reader before each caption, and publishes the captions so far. */
import type { Scenario, ScenarioOutline } from '../../../shared/formats/scenario'
import { nodeLabel } from '../../../shared/ring/ids'
import type { ScenarioView } from '../../../shared/model/types'
import { partsOf } from '../../../shared/model/services/registry'
import type { Engine, Guide } from '../../scenario/engine'
import type { NamedRing } from '../../scenario/names'
import type { LabModel } from '../state/model'

type GuideView = NonNullable<ScenarioView['guide']>

export class ScenarioGuide implements Guide {
  readonly #model: LabModel
  readonly #engine: Engine
  #view: GuideView

  constructor(scenario: Scenario, model: LabModel, engine: Engine) {
    this.#model = model
    this.#engine = engine
    const { about, captions } = outlineOf(scenario)
    const [service] = scenario.steps.flatMap(({ order }) => (order === undefined ? [] : [partsOf(order.order).service]))
    this.#view = { about, shown: [], captions: captions.length, waiting: false, ...(service && { service }) }
    this.#publish({})
  }

  async ready(isEnd: boolean): Promise<void> {
    // The end changes what the reader sees only if it clears faults.
    if (isEnd && this.#model.faults.length === 0) return
    this.#publish({ waiting: true })
    const isReady = await this.#engine.until(() => !this.#view.waiting, Number.POSITIVE_INFINITY)
    if (!isReady) throw new Error("the scenario's ring was replaced")
  }

  announce(caption: string): void {
    this.#publish({ shown: [...this.#view.shown, withLabels(caption, this.#engine.ring)] })
  }

  /** Lets the scenario continue. Returns false if it was not waiting. */
  next(): boolean {
    if (!this.#view.waiting) return false
    this.#publish({ waiting: false })
    return true
  }

  #publish(change: Partial<GuideView>): void {
    this.#view = { ...this.#view, ...change }
    this.#model.setScenario({ ...this.#model.scenario!, guide: this.#view })
  }
}

/** A scenario's description and captions. */
export function outlineOf({ about = '', steps }: Scenario): ScenarioOutline {
  return { about, captions: steps.flatMap(({ caption }) => caption ?? []) }
}

/** Replaces a file's node names, such as `n0` and `a1`, with the labels that the nodes have on the ring. */
export function withLabels(caption: string, { started, added }: NamedRing): string {
  return caption.replace(/\b([na])(\d{1,2})\b/g, (name, list: string, index: string) => {
    const id = (list === 'n' ? started : added)[Number(index)]
    return id === undefined ? name : nodeLabel(id)
  })
}
