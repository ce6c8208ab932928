/** Experiments, lessons, scenarios and glossary terms as commands, so that the palette finds them. */
import type { Lesson } from '../../../shared/formats/lesson'
import type { ShippedScenario } from '../../../shared/formats/scenario'
import { GLOSSARY } from '../../../shared/wording/glossary'
import { type Id, idLabel } from '../../../shared/ring/ids'
import type { NodeView } from '../../../shared/model/types'
import { setFaults } from '../../actions/fault'
import { playScenario } from '../../actions/scenario'
import { toast } from '../../actions/window'
import { experimentsFor } from '../../features/faults/experiments'
import { startLesson } from '../../features/lessons/lesson-store'
import { lookUpId } from '../../actions/request'
import { readOnlyReason } from '../../state/window/lab'
import { isOffered } from '../../state/window/offered'
import { labelIn } from '../../state/queries/typed-label'
import type { WindowState } from '../../state/window/window-state'
import { type Command, noNodes } from '../../actions/commands/command'

/** What users call each kind of fault. */
const FAULT_KEYWORDS: Readonly<Partial<Record<string, string>>> = {
  cut: 'split brain netsplit cut disconnect isolate',
  drop: 'drop loss packet',
  delay: 'delay latency lag',
  hold: 'pause intercept',
  hang: 'freeze unresponsive',
  crash: 'kill fail',
  clock: 'time drift'
}

/** The experiments that this ring allows. */
export function experimentCommands(nodes: readonly NodeView[], selected: Id | null): Command[] {
  return experimentsFor(nodes, selected)
    .flatMap(({ experiments }) => experiments)
    .map(({ summary, detail, faults }) => ({
      id: `experiment.${summary}`,
      title: `${summary}: ${detail}`,
      group: 'Experiment',
      keywords: faults.map(({ kind }) => FAULT_KEYWORDS[kind] ?? '').join(' '),
      run: () => void setFaults(faults, { title: summary }),
      blocked: (state) =>
        readOnlyReason(state) ?? (state.live.faults.some(({ title }) => title === summary) ? 'It is active.' : null)
    }))
}

/** The lookup of a label such as K54 on a small ring; none for other text. */
export function labelCommands(text: string, state: WindowState): Command[] {
  const label = labelIn(text, state.live.settings.bits)
  if (label === null || !isOffered('key.lookupId', state)) return []
  const title = `Look up id ${idLabel(label.id)}`
  return [{ id: 'key.lookupId', title, group: 'Requests', run: () => void lookUpId(label.id), blocked: noNodes }]
}

/** Starts a lesson. */
export const lessonCommand = (lesson: Lesson): Command => ({
  id: `lesson.${lesson.id}`,
  title: lesson.title,
  group: 'Lesson',
  keywords: lesson.about,
  run: () => startLesson(lesson),
  blocked: readOnlyReason
})

/** Plays a built-in scenario. */
export const scenarioCommand = (scenario: ShippedScenario): Command => ({
  id: `scenario.${scenario.file}`,
  title: scenario.name,
  group: 'Scenario',
  keywords: `${scenario.file.replaceAll('-', ' ')} ${scenario.about}`,
  run: () => void playScenario(scenario),
  blocked: readOnlyReason
})

/** One command per term, which shows its meaning. */
export const TERM_COMMANDS: readonly Command[] = Object.entries(GLOSSARY).map(([name, { meaning }]) => ({
  id: `term.${name}`,
  title: `Glossary: ${name}`,
  group: 'Help',
  run: () => toast('info', `${name}: ${meaning}`)
}))
