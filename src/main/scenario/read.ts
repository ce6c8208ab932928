/** Reads scenario files, with every flaw named at its line and column. */
import { conditionError, innerOf, type Condition } from '../../shared/formats/condition'
import { faultsError, nodesOf } from '../../shared/api/fault'
import { idSpace, isId, parseId } from '../../shared/ids'
import { MAX_NODES } from '../../shared/limits'
import {
  type Expectation,
  type Scenario,
  SCENARIO_VERSION,
  scenarioSchema,
  type ScenarioStep
} from '../../shared/formats/scenario'
import { partsOf } from '../../shared/services'
import { type ValidationIssue, ValidationError, readBySchema, readCommented } from '../util/commented-json'
import { MUTANTS } from '../model-check/mutants/ring'
import { unknownToMutants } from './mutants'
import { listOf, nameError, namesError, capacityError } from './names'
import { DEFAULT_BITS } from './driver'

type Place = readonly PropertyKey[]
type Report = (path: Place, message: string) => void

/** Reads a scenario. Throws ValidationError (or TextError) with all its flaws. */
export function readScenario(text: string): Scenario {
  const { value, positionOf: placeOf } = readCommented(text)
  const version = typeof value === 'object' && value !== null ? (value as { version?: unknown }).version : undefined
  if (typeof version === 'number' && version > SCENARIO_VERSION)
    throw new ValidationError([
      {
        ...placeOf(['version']),
        path: 'version',
        message: `scenario version not supported: ${version} (this lab reads up to ${SCENARIO_VERSION})`
      }
    ])
  const scenario = readBySchema(scenarioSchema, text) as Scenario
  const flaws: ValidationIssue[] = []
  check(scenario, (path, message) => {
    flaws.push({ ...placeOf(path), path: path.map(String).join('.'), message })
  })
  if (flaws.length > 0) throw new ValidationError(flaws.sort((a, b) => a.line - b.line || a.column - b.column))
  return scenario
}

/** What a schema of single fields cannot see. */
function check(scenario: Scenario, report: Report): void {
  const { nodes, settings, steps, places = 1 } = scenario
  const space = idSpace(settings.bits ?? DEFAULT_BITS)
  const idFlaw = (id: string): string | null => {
    try {
      return isId(space, parseId(space, id)) ? null : `not an id of ${space.bits} bits: ${id}`
    } catch {
      return `not an id of ${space.bits} bits: ${id}`
    }
  }
  // Ids that the file names, each once, and how many nodes get one by chance.
  const named = new Set<string>()
  let unnamed = typeof nodes === 'number' ? nodes * places : 0
  const checkIds = (ids: readonly string[], at: Place): void => {
    ids.forEach((id, i) => {
      const flaw = idFlaw(id)
      if (flaw !== null) return report([...at, i], flaw)
      const whole = parseId(space, id)
      // Dead nodes keep theirs.
      if (named.has(whole)) report([...at, i], `duplicate id: ${id}`)
      named.add(whole)
    })
  }
  if (typeof nodes !== 'number') checkIds(nodes, ['nodes'])
  const tooMany = capacityError(space.bits, 0, unnamed)
  if (tooMany !== null) report(['nodes'], tooMany)
  checkMutants(scenario, report)
  let lastAtMs = 0
  let hasWrites = scenario.keys !== undefined
  let hasLoad = false
  const started = typeof nodes === 'number' ? unnamed : nodes.length
  const known = { started, added: 0, machines: places === 1 ? 0 : Math.ceil(started / places) }
  if (started > MAX_NODES) report(['places'], `too many nodes: ${started} (limit ${MAX_NODES})`)
  steps.forEach((step, i) => {
    const at: Place = ['steps', i]
    if (step.at !== undefined && step.at < lastAtMs) report([...at, 'at'], `before the step before it: ${step.at}`)
    lastAtMs = step.at ?? lastAtMs
    const starts = [step.at, step.after, step.when].filter((one) => one !== undefined).length
    if (starts > 1) report(at, 'more than one of at, after and when')
    if (Array.isArray(step.add)) checkIds(step.add, [...at, 'add'])
    else if (step.add !== undefined) {
      const added = step.add * (step.places ?? 1)
      const flaw = tooMany === null ? capacityError(space.bits, named.size + unnamed, added) : null
      if (flaw !== null) report([...at, 'add'], flaw)
      unnamed += added
      known.added += added
      if ((step.places ?? 1) > 1) known.machines += step.add
    }
    if (Array.isArray(step.add)) known.added += step.add.length
    if (step.places !== undefined && typeof step.add !== 'number') report([...at, 'places'], 'no machines are added')
    checkNames(step, at, known, report)
    hasWrites ||= step.put !== undefined || step.generate !== undefined
    checkFaults(step, at, report)
    checkHeld(step.held, [...at, 'held'], report)
    if (step.ttlSeconds !== undefined && step.put === undefined) report([...at, 'ttlSeconds'], 'nothing is put')
    if (step.valueBytes !== undefined && step.generate === undefined)
      report([...at, 'valueBytes'], 'nothing is generated')
    hasLoad ||= step.load !== undefined
    if (step.expect?.load !== undefined && !hasLoad)
      report([...at, 'expect', 'load'], 'no load began before, so this can never be checked')
    checkExpectation(step.expect, [...at, 'expect'], hasWrites, report)
  })
}

/** A schedule for mutants holds the acts of the ring protocol alone. */
function checkMutants({ mutants, steps, keys }: Scenario, report: Report): void {
  if (mutants === undefined) return
  for (const name of Object.keys(mutants))
    if (!MUTANTS.has(name)) report(['mutants', name], `unknown mutant, \`verify --mutants\` lists them: ${name}`)
  if (keys !== undefined) report(['keys'], 'mutants have no keys')
  steps.forEach((step, i) => {
    const field = unknownToMutants(step)
    if (field !== null) report(['steps', i], `mutants know no such act: ${field}`)
  })
}

function checkHeld(held: ScenarioStep['held'], at: Place, report: Report): void {
  if (held === undefined || typeof held === 'string') return
  const { decision, ms } = held
  if (decision === 'delay' && ms === undefined) report(at, 'a delay without ms')
  if (decision !== 'delay' && ms !== undefined) report([...at, 'ms'], `nothing is delayed: ${ms}`)
}

function checkFaults(step: ScenarioStep, at: Place, report: Report): void {
  const flaw = step.faults === undefined ? null : faultsError(step.faults)
  if (flaw !== null) report([...at, 'faults'], flaw)
  const hasNone = step.faults === undefined && step.preset === undefined
  if (hasNone && step.forMs !== undefined) report([...at, 'forMs'], `no fault that could last: ${step.forMs}`)
  if (hasNone && step.flap !== undefined) report([...at, 'flap'], 'no fault that could flap')
  const whenFlaw = step.when === undefined ? null : conditionError(step.when)
  if (whenFlaw !== null) report([...at, 'when'], whenFlaw)
  if (step.when !== undefined && 'message' in step.when && step.faults === undefined)
    report([...at, 'when'], `a step cannot wait for a message, only its faults can: ${step.when.message}`)
}

/** Expectations of each of some nodes or keys: of none of them nothing is expected. */
const NAMED: ReadonlySet<string> = new Set(['state', 'owner', 'value', 'writesLost'])

/** Expectations that nothing could ever decide. */
function checkExpectation(expect: Expectation | undefined, at: Place, hasWrites: boolean, report: Report): void {
  if (expect === undefined) return
  const isEmpty = ([name, value]: [string, unknown]): boolean =>
    name === 'withinMs' || (NAMED.has(name) && Object.keys(value as object).length === 0)
  if (Object.entries(expect).every(isEmpty)) report(at, 'nothing is expected')
  const aboutWrites = (['writes', 'writesLost', 'p99Ms'] as const).find((name) => expect[name] !== undefined)
  if (aboutWrites !== undefined && !hasWrites)
    report([...at, aboutWrites], `nothing was written before, so this can never be checked: ${aboutWrites}`)
  const { atLeast = 0, atMost = Infinity } = expect.writesLost ?? {}
  if (atLeast > atMost) report([...at, 'writesLost'], `at least more than at most: ${atLeast}`)
  if (expect.holds !== undefined && mentionsMessage(expect.holds))
    report([...at, 'holds'], 'a message is no state, so this can never be checked')
}

function mentionsMessage(condition: Condition): boolean {
  return 'message' in condition || innerOf(condition).some(mentionsMessage)
}

/** Every place where a step names nodes. */
function checkNames(step: ScenarioStep, at: Place, known: Parameters<typeof namesError>[1], report: Report): void {
  const lookBy =
    (flawOf: typeof namesError) =>
    (names: readonly string[], ...path: PropertyKey[]): void => {
      for (const name of names) {
        const flaw = flawOf(name, known)
        if (flaw !== null) report([...at, ...path], flaw)
      }
    }
  const look = lookBy(nameError)
  const lookAtAll = lookBy(namesError)
  for (const act of ['crash', 'hang', 'resume', 'leave', 'restart'] as const) lookAtAll(listOf(step[act]), act)
  look(listOf(step.stabilize), 'stabilize')
  look(step.load?.from ?? [], 'load', 'from')
  if (step.from !== undefined) look([step.from], 'from')
  if (step.order !== undefined) {
    const { order } = partsOf(step.order.order)
    look(listOf(step.order.nodes), 'order', 'nodes')
    look('nodes' in order ? order.nodes : [], 'order', 'order')
  }
  step.faults?.forEach((fault, i) => look(nodesOf(fault), 'faults', i))
  if (Array.isArray(step.clear)) step.clear.forEach((fault, i) => look(nodesOf(fault), 'clear', i))
  if (typeof step.held === 'object')
    for (const end of ['from', 'to'] as const) if (step.held[end] !== undefined) look([step.held[end]], 'held', end)
  if (step.preset !== undefined) {
    lookAtAll(listOf(step.preset.nodes), 'preset', 'nodes')
    lookAtAll(listOf(step.preset.others), 'preset', 'others')
  }
  look(Object.keys(step.expect?.state ?? {}), 'expect', 'state')
  look(Object.values(step.expect?.owner ?? {}), 'expect', 'owner')
  for (const [condition, ...path] of [
    [step.when, 'when'],
    [step.expect?.holds, 'expect', 'holds']
  ] as const)
    if (condition !== undefined) look(namedIn(condition), ...path)
}

function namedIn(condition: Condition): string[] {
  const own = 'node' in condition ? [condition.node] : []
  const ends = 'message' in condition ? [condition.from, condition.to].filter((one) => one !== undefined) : []
  return [...own, ...ends, ...innerOf(condition).flatMap(namedIn)]
}
