import { Inspector } from '../inspector/inspector'
import { LessonPanel } from '../lessons/lesson-panel'
import { useLessonRun } from '../lessons/lesson-store'
import { Stage } from '../ring/stage'
import { chosenNodes } from '../actions/multi-select'
import { useWindow } from '../state/lab'
import { Guarded } from './error-boundary'
import { panelAt } from './panels'
import type { Viewport } from './viewport'

/**
 * The ring over the whole width, and over its free sides what one does (left) and what one selected (right). In a window
 * without room for both, what is selected takes the place of what is done; a lesson keeps its own.
 */
export function Body({ viewport }: { viewport: Viewport }) {
  const lesson = useLessonRun()
  const panel = useWindow((state) => panelAt('left', state))
  const isSelected = useWindow(
    (state) => state.selection !== null || state.pinned !== null || chosenNodes(state).length > 0
  )
  const { isWide, side } = viewport
  const hasLeft = lesson !== null || (panel !== null && (isWide || !isSelected))
  const covered = { left: hasLeft ? side : 0, right: isSelected ? side : 0 }
  return (
    <div className="body">
      {hasLeft ? (
        <aside className="side left" aria-label={lesson === null ? panel?.label : 'Lesson'}>
          {lesson !== null ? (
            <LessonPanel run={lesson} />
          ) : panel === null ? null : (
            <Guarded key={panel.id} name={panel.label}>
              <panel.Component isPinned />
            </Guarded>
          )}
        </aside>
      ) : null}
      <main className="stage" id="stage" aria-label="Ring" tabIndex={-1}>
        <Stage covered={covered} isCentred={isWide} />
      </main>
      {isSelected ? (
        <aside className="side inspector" aria-label="Inspector">
          <Guarded name="What is selected">
            <Inspector short={viewport.height === 'short'} icons={viewport.width === 'full'} />
          </Guarded>
        </aside>
      ) : null}
    </div>
  )
}
