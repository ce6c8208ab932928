/** One run of a scenario on a program, on virtual time: plays it, has `judge/` decide it, and `explain/` describe a failure. */
import type { LevelFailure, ProgramMessage, ProgramStep } from '../../shared/programs/level-result'
import type { Scenario } from '../../shared/formats/scenario'
import type { Id } from '../../shared/ring/ids'
import { messageOf } from '../../shared/util/errors'
import { textHash } from '../../shared/util/text'
import { labClient } from '../lab/lab-client'
import { VirtualLab } from '../lab/virtual-lab'
import { Engine } from '../scenario/engine'
import { listOf, resolve } from '../scenario/names'
import { ProgramDriver } from './driver'
import { latestLookups } from './explain/expectations'
import { explain } from './explain/explain'
import { isWrongLookup } from './explain/lookups'
import type { Finding } from './explain/finding'
import { ownFrames } from './explain/words'
import { ProgramHost, type RunObserver } from './host'
import { judgeAnswer } from './judge/answers'
import { type ClientRequest, Evidence } from './judge/evidence'
import { judgeStep } from './judge/steps'
import type { Violation } from './judge/violation'
import { type Program, usedMsOf } from './node-process'
import { type Message, PROGRAM_SETTINGS, type ProgramFault } from './protocol'
import { reviewEvidence } from './review'
import type { Call, Step } from './ring'
import type { Situation } from './situations/situations'
import { TestRing } from './situations/test-ring'

/** The budget of a run. A textbook node needs a twentieth of it. */
const MAX_STEPS = 300_000
const MAX_OUTPUT_CHARS = 200 * 2 ** 20
/** The time of all nodes together (see `TimeMeter`), as a multiple of the limit for one step. */
const TIME_FACTOR = 24
/** Virtual time after which a run counts as stuck, as when a scenario leaves a request's message held. */
const MAX_VIRTUAL_MS = 3_600_000
const SHOWN = { bodyChars: 600, sent: 20, earlier: 4, stderrChars: 1500 }

export interface RunOutcome {
  failure: LevelFailure | null
  /** Set if the failure is a fault of the process. */
  fault: Pick<ProgramFault, 'isUncertain'> | null
  steps: number
  /** The real time that the run took. */
  tookMs: number
  /** Evidence that the program does not route as Chord does. */
  review: string[]
  /** Equal for runs in which the nodes took the same steps. */
  digest: number
  /** The recording of a failed run, if it was requested. */
  recording: string | null
}

export interface RunOptions {
  record?: boolean
  signal?: AbortSignal | undefined
  /** Called when the first node has finished its first step. */
  onStart?: () => void
}

export class ProgramRun implements RunObserver {
  readonly #scenario: Scenario
  readonly #lab: VirtualLab
  readonly #driver: ProgramDriver
  readonly #engine: Engine
  readonly #startedMs = performance.now()
  readonly #maxMs: number
  #evidence!: Evidence
  /** Whether the rules of `judge/answers.ts` apply. */
  readonly #judgesAnswers: boolean
  readonly #situation: Situation | undefined
  /** The first violation, which alone decides the run, and its explanation. */
  #failure: { violation: Violation; finding: Finding } | null = null
  #isOver = false
  #onStart: (() => void) | undefined
  readonly #cancelled = Promise.withResolvers<void>()
  /** A situation may react to a step before its messages arrive. Polling would be too slow for that. */
  readonly #stepListeners = new Set<(step: Step) => void>()
  /** The scenario's current step, and the requests that had ended before it. */
  #position = { step: -1, requests: 0 }

  constructor(program: Program, level: Scenario, situation?: Situation) {
    this.#judgesAnswers = level.rules !== undefined
    this.#situation = situation
    const scenario = situation === undefined ? level : ringOf(situation, level)
    const { consistency: _, ...given } = scenario.settings
    const settings = { ...PROGRAM_SETTINGS, ...given, replicas: 1 } as Required<typeof given>
    this.#scenario = { ...scenario, settings }
    this.#maxMs = (program.stepMs ?? Infinity) * TIME_FACTOR
    const needsFingers = level.steps.some(({ expect }) => expect?.fingers !== undefined)
    const lab: VirtualLab = new VirtualLab({
      seed: scenario.seed,
      settings: { ...settings, program: true },
      connect: (current, { timers, random }, atMs) => {
        const outside = <T>(work: Promise<T>): Promise<T> => lab.time.outside(work)
        const host = new ProgramHost({ program, timers, random, atMs, outside, needsFingers, observer: this }, current)
        this.#evidence = new Evidence(host.ring, atMs)
        return host
      }
    })
    this.#lab = lab
    this.#driver = new ProgramDriver(
      lab,
      () => this.#evidence,
      (violation) => this.#fail(violation)
    )
    this.#engine = new Engine(this.#scenario, this.#driver, ({ step }) => {
      if (step === this.#position.step) return
      this.#position = { step, requests: this.#evidence.requests.length }
      // A node whose contact crashes at once would know no other node.
      const doomed = listOf(scenario.steps[step]?.crash).flatMap((name) => this.#nodesNamed(name))
      this.#driver.mayBeContact = (id) => !doomed.includes(id) && !this.#engine.crashing.includes(id)
    })
  }

  async play({ record = false, signal, onStart }: RunOptions = {}): Promise<RunOutcome> {
    this.#onStart = onStart
    const lab = this.#lab
    const cancel = (): void => this.#cancel()
    signal?.throwIfAborted()
    signal?.addEventListener('abort', cancel)
    try {
      await lab.callHost('sync', {})
      const stuck = lab.time.background(MAX_VIRTUAL_MS, () => this.#overBudget('an hour of virtual time'))
      const { outcome, failures } = await lab.time.run(this.#playAll()).finally(stuck)
      signal?.throwIfAborted()
      if (outcome === 'failed' && !this.#isOver) await this.#failExpectation(failures[0] ?? '')
      if (outcome === 'passed' && !this.#isOver) await this.#judgePlacement()
      this.#isOver = true
      const { steps } = this.#evidence
      const digest = textHash(
        steps.map(({ node, received, sent }) => `${node}${received.body.type}${sent.length}`).join()
      )
      const failure = this.#failure
      const recording = record && failure !== null ? await this.#export() : null
      return {
        failure: failure === null ? null : this.#viewOf(failure.finding),
        fault: failure?.violation.kind === 'fault' ? { isUncertain: failure.violation.fault.isUncertain } : null,
        steps: steps.length,
        tookMs: performance.now() - this.#startedMs,
        digest,
        recording,
        review: reviewEvidence(this.#evidence)
      }
    } finally {
      signal?.removeEventListener('abort', cancel)
      this.#driver.close()
      await lab.close()
    }
  }

  onStep(step: Step): void {
    if (this.#isOver) return
    const evidence = this.#evidence
    const { length } = evidence.steps
    if (length === 0) this.#onStart?.()
    evidence.steps.push(step)
    this.#fail(judgeStep(evidence, step))
    for (const listener of this.#stepListeners) listener(step)
    const chars = [...evidence.ring.nodes.values()].reduce((sum, { process }) => sum + process.chars, 0)
    if (length >= MAX_STEPS) this.#overBudget(`${MAX_STEPS} steps`)
    else if (chars > MAX_OUTPUT_CHARS) this.#overBudget('200 MiB of messages')
    else if (performance.now() - this.#startedMs > this.#maxMs && usedMsOf(evidence.ring.nodes.values()) > this.#maxMs)
      this.#overBudget(`${this.#maxMs / 1000} s of computing and sleeping`)
  }

  onFault(step: Step, fault: ProgramFault): void {
    if (this.#isOver) return
    this.#evidence.steps.push(step)
    this.#fail({ kind: 'fault', step, fault })
  }

  onRequest(call: Call): void {
    const { type, id, key = '' } = call.message.body
    const evidence = this.#evidence
    const owner = evidence.ownerOf(String(id))
    const route = { steps: evidence.stepsAfter(call), isTraced: !evidence.ring.hasDeferredWork }
    const request = { call, type, id: String(id), key: String(key), owner, wasIdeal: evidence.isIdeal(), ...route }
    evidence.requests.push(request)
    if (this.#judgesAnswers && !this.#isOver) this.#fail(judgeAnswer(evidence, request))
  }

  mayBeContact(id: Id): boolean {
    return this.#driver.mayBeContact(id)
  }

  /** The engine plays the scenario, which for a situation only starts the ring. */
  async #playAll(): ReturnType<Engine['run']> {
    const result = await this.#engine.run()
    if (result.outcome !== 'passed' || this.#situation === undefined) return result
    const parts = { lab: this.#lab, engine: this.#engine, driver: this.#driver, evidence: this.#evidence }
    const ring = new TestRing({
      ...parts,
      fail: (violation) => this.#fail(violation),
      stepListeners: this.#stepListeners
    })
    await Promise.race([this.#cancelled.promise, this.#situation.play(ring)])
    return result
  }

  /** None if the name is that of a node that its step has yet to add. */
  #nodesNamed(name: string): Id[] {
    try {
      return [resolve(name, this.#engine.ring)]
    } catch {
      return []
    }
  }

  #cancel(): void {
    this.#cancelled.resolve()
    this.#engine.cancel()
  }

  /** Ends the run. The explanation is made at once, while the nodes' state is that of the violation. */
  #fail(violation: Violation | null): void {
    if (violation === null || this.#isOver) return
    this.#isOver = true
    this.#failure = { violation, finding: explain(this.#evidence, violation) }
    this.#cancel()
  }

  #overBudget(limit: string): void {
    this.#fail({ kind: 'budget', limit })
  }

  /** `message` is the engine's account of the failure. */
  async #failExpectation(message: string): Promise<void> {
    const evidence = this.#evidence
    const expect = this.#scenario.steps[this.#position.step]?.expect ?? {}
    const requests = evidence.requests.slice(expect.load === undefined ? this.#position.requests : 0)
    const violation: Violation = { kind: 'expectation', expect, message, requests }
    this.#fail(violation)
    if (await this.#isRightAlone(latestLookups(requests).find(isWrongLookup)))
      this.#failure = { violation, finding: explain(evidence, violation, true) }
  }

  /** If the run ends by requiring all keys on a calm ring, each must also be at its owner. */
  async #judgePlacement(): Promise<void> {
    const evidence = this.#evidence
    const needsKeys = this.#situation !== undefined || this.#scenario.steps.at(-1)?.expect?.writes === 'kept'
    if (needsKeys && evidence.isCalm()) this.#fail(await this.#lab.time.run(this.#driver.checkPlacement()))
  }

  async #isRightAlone(lookup: ClientRequest | undefined): Promise<boolean> {
    if (lookup === undefined || !this.#evidence.isCalm()) return false
    const { call, id, owner } = lookup
    // A node's pointers may have improved since, so the lookups must also fail again when they run together.
    const find = (target: string): Promise<string | null> =>
      this.#driver.lookup(call.message.dest, target).then((found) => found.owner, messageOf)
    if ((await this.#lab.time.run(find(id))) !== owner) return false
    const targets = [id, ...this.#evidence.liveIds()]
    const together = await this.#lab.time.run(Promise.all(targets.map(find)))
    return together.some((found, i) => found !== this.#evidence.ownerOf(targets[i] as string))
  }

  async #export(): Promise<string | null> {
    // Pause the ring, so that the recording ends at the failure.
    await this.#lab.callHost('clock', { rate: 1, paused: true })
    const reply = await labClient(this.#lab).call('record.export', { format: 'snapshot' })
    return reply.ok ? (JSON.parse(JSON.stringify(reply.value.text)) as string) : null
  }

  #viewOf({ step, ...finding }: Finding): LevelFailure {
    if (this.#situation !== undefined) finding.text += ` This ring tests ${this.#situation.about}.`
    if (step === undefined) return { ...finding, step: null, earlier: [] }
    const view = (one: Step): ProgramStep => {
      const { number, atMs, trace, node, received, sent, before, after } = one
      const { lastStep, process } = this.#evidence.node(node)
      const stderr = ownFrames(lastStep === one ? process.stderr : one.stderr).slice(-SHOWN.stderrChars)
      const messages = { received: messageView(received), sent: sent.slice(0, SHOWN.sent).map(messageView) }
      return { number, atMs, trace: trace.id, node, ...messages, before, after, stderr }
    }
    const earlier = step.trace.steps.filter(({ number }) => number < step.number).slice(-SHOWN.earlier)
    return { ...finding, step: view(step), earlier: earlier.map(view) }
  }
}

/** The ring of a situation, with the seed and settings of its level. */
function ringOf({ nodes, successors }: Situation, { version, name, seed, settings }: Scenario): Scenario {
  const own = { ...settings, successors: successors ?? settings.successors }
  return { version, name, seed, settings: own, nodes: [...nodes], steps: [] }
}

function messageView({ src, dest, body }: Message): ProgramMessage {
  const text = JSON.stringify(body)
  const shown = text.length > SHOWN.bodyChars ? `${text.slice(0, SHOWN.bodyChars)}…` : text
  return { src, dest: dest.slice(0, 64), type: body.type, body: shown }
}
