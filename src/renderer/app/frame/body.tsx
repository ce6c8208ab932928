import { type CSSProperties, useRef } from 'react'
import { Inspector } from '../../features/inspector/inspector'
import { LessonPanel } from '../../features/lessons/lesson-panel'
import { Stage } from './stage'
import { GuidePanel } from '../../features/scenarios/guide-panel'
import { MessageCard } from '../../features/slow-motion/message-card'
import { chosenNodes } from '../../actions/multi-select'
import { useCloseUpColumns } from '../../state/stage/slow-motion'
import { shallowEqual, useWindow } from '../../state/window/lab'
import type { WindowState } from '../../state/window/window-state'
import { ErrorBoundary } from './error-boundary'
import { useNarrationFirst } from './narration-first'
import { isLeftInFront, type LeftContent, useLeftContent, useReportLeftLayout } from './open-panel'
import { ServicePanel } from '../services'
import { sidePanels, type Wanted } from './side-panels'
import { useSize } from '../../state/window/use-media'
import type { Viewport } from './viewport'
import { type Player, usePlayer } from '../../actions/player'
import { WalkthroughPanel } from '../../features/walkthrough/walkthrough-panel'
import { FailurePanel } from '../../features/programs/failure-panel'

function modeOf(player: Player | null): Wanted['walkthrough'] {
  if (player === null) return null
  return player.isUnfolded ? 'unfolded' : player.level === undefined ? 'open' : 'failure'
}

const hasSelection = (state: WindowState): boolean =>
  state.selection !== null || state.pinned !== null || chosenNodes(state).length > 0

/**
 * The full-width ring, overlaid with a panel on the left and the inspector on the right. If the window is too narrow
 * for both, it shows the one that the user asked for last, but a lesson or a guided scenario stays. A compact layout
 * renders every open panel, and `PaneBar` chooses the one to show.
 */
export function Body({ viewport }: { viewport: Viewport }) {
  const { lesson, guided, panel } = useLeftContent()
  const isSelected = useWindow(hasSelection)
  const player = usePlayer()
  const body = useRef<HTMLDivElement>(null)
  const opened = useWindow(({ selection, pinned, chosen }) => [selection, pinned, chosen], shallowEqual)
  const [isNarrationFirst, columns] = [useNarrationFirst(opened), useCloseUpColumns()]
  const size = useSize(body)
  const wanted: Wanted = {
    left: lesson !== null || guided !== null ? 'guide' : panel === null ? null : 'panel',
    isSelected,
    isLeftInFront: useWindow(isLeftInFront),
    closeUpColumns: isNarrationFirst ? columns : 0,
    walkthrough: modeOf(player)
  }
  const { hasLeft, hasRight, side, covered, isFoldable } = sidePanels(viewport, size, wanted)
  useReportLeftLayout({
    shownPanel: !hasLeft ? null : lesson !== null ? 'lessons' : (panel?.id ?? null),
    isTakenByWalkthrough: !sidePanels(viewport, size, { ...wanted, left: 'panel', isLeftInFront: true }).hasLeft
  })
  return (
    <div
      ref={body}
      className="body"
      data-foldable={isFoldable || undefined}
      style={{ '--side': `${Math.round(side * viewport.scale)}px` } as CSSProperties}
    >
      {hasLeft ? <LeftSide lesson={lesson} guided={guided} panel={panel} /> : null}
      <main className="stage" id="stage" aria-label="Ring" tabIndex={-1}>
        <ErrorBoundary name="The ring">
          <Stage covered={covered} isCentred={viewport.isWide} />
        </ErrorBoundary>
      </main>
      {!hasRight ? null : player !== null ? (
        <aside className="side inspector walkthrough-details" aria-label="Walkthrough">
          <ErrorBoundary name="The walkthrough">
            <PlayerPanel player={player} />
          </ErrorBoundary>
        </aside>
      ) : (
        <aside className="side inspector" aria-label="Inspector">
          <ErrorBoundary name="The selection">
            <Inspector
              short={viewport.height === 'short'}
              icons={viewport.width === 'full'}
              ServicePanel={ServicePanel}
            />
          </ErrorBoundary>
        </aside>
      )}
      <ErrorBoundary name="The message">
        <MessageCard />
      </ErrorBoundary>
    </div>
  )
}

function LeftSide({ lesson, guided, panel }: LeftContent) {
  return (
    <aside
      className="side left"
      aria-label={lesson !== null ? 'Lesson' : guided !== null ? 'Guided scenario' : panel?.label}
    >
      {lesson !== null ? (
        <ErrorBoundary key="lesson" name="The lesson">
          <LessonPanel run={lesson} />
        </ErrorBoundary>
      ) : guided !== null ? (
        <ErrorBoundary key="scenario" name="The scenario">
          <GuidePanel run={guided} />
        </ErrorBoundary>
      ) : panel === null ? null : (
        <ErrorBoundary key={panel.id} name={panel.label}>
          <panel.Component isPinned />
        </ErrorBoundary>
      )}
    </aside>
  )
}

function PlayerPanel({ player }: { player: Player }) {
  if (player.level === undefined) return <WalkthroughPanel player={player} />
  return <FailurePanel player={player} result={player.level} />
}
