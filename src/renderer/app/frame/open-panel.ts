/** Several views share the place left of the ring. The one that the user asked for last is shown. */
import { useLayoutEffect } from 'react'
import { closeWalkthrough } from '../../actions/player'
import { showAtLeft, showInDrawer } from '../../actions/window'
import type { ScenarioView } from '../../../shared/model/types'
import { type LessonRun, useLessonRun } from '../../features/lessons/lesson-store'
import { useGuidedRun } from '../../features/scenarios/guide'
import { useWindow } from '../../state/window/lab'
import type { WindowState } from '../../state/window/window-state'
import { createStore, useStore } from '../../ui/store'
import { type Panel, panelAt } from '../panels'

/** What the left side has to show. At most one field is set. */
export interface LeftContent {
  lesson: LessonRun | null
  guided: ScenarioView | null
  panel: Panel | null
}

/** What the body last rendered on the left side. */
interface LeftLayout {
  /** The id of the panel on the screen. A lesson counts as the panel of lessons. */
  shownPanel: string | null
  /** The details of a walkthrough leave no room for a panel. */
  isTakenByWalkthrough: boolean
}

const leftLayout = createStore<LeftLayout>({ shownPanel: null, isTakenByWalkthrough: false })

/** The current step of a lesson or guided scenario, and whether the user has opened a panel since it began. */
const guide = createStore<{ step: string | null; isCovered: boolean }>({ step: null, isCovered: false })

/** Opens a panel at its location, in front of whatever shares that. */
export function openPanel({ id, place }: Panel): void {
  if (place === 'drawer') return showInDrawer(id)
  if (leftLayout.get().isTakenByWalkthrough) closeWalkthrough()
  guide.update(({ step }) => ({ step, isCovered: true }))
  showAtLeft(id)
}

/** A lesson or a guided scenario, unless the user has opened another panel during its current step. */
export function useLeftContent(): LeftContent {
  const lesson = useLessonRun()
  const guided = useGuidedRun()
  const panel = useWindow((state) => panelAt('left', state))
  const step = lesson !== null ? `${lesson.lesson.id} ${lesson.at}` : guided !== null ? `${guided.startedAtMs}` : null
  useLayoutEffect(() => guide.update((now) => (now.step === step ? now : { step, isCovered: false })), [step])
  const isCovered = useStore(guide, (now) => now.isCovered && now.step === step)
  const isOtherPanel = panel?.place === 'left' && (lesson === null || panel.id !== 'lessons')
  if (step === null || (isCovered && isOtherPanel)) return { lesson: null, guided: null, panel }
  return { lesson, guided: lesson === null ? guided : null, panel: null }
}

/** Whether the user opened the left panel after everything that the inspector has to show. */
export function isLeftInFront({ inspectedBeforeLeft: before, selection, pinned, chosen }: WindowState): boolean {
  return (
    before !== null &&
    (selection === null || selection === before.selection) &&
    (pinned === null || pinned === before.pinned) &&
    (chosen.size === 0 || chosen === before.chosen)
  )
}

/** Tells the bottom bar and `openPanel` what the body has rendered. */
export function useReportLeftLayout({ shownPanel, isTakenByWalkthrough }: LeftLayout): void {
  useLayoutEffect(
    () => leftLayout.update(() => ({ shownPanel, isTakenByWalkthrough })),
    [shownPanel, isTakenByWalkthrough]
  )
}

/** The id of the panel on the left side of the screen, or null. */
export const useShownLeftPanel = (): string | null => useStore(leftLayout, ({ shownPanel }) => shownPanel)
