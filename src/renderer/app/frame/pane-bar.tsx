import { ChevronsDownUp, ChevronsUpDown } from 'lucide-react'
import { useLayoutEffect, useRef, useState } from 'react'
import { chosenNodes } from '../../actions/multi-select'
import { usePlayer } from '../../actions/player'
import { FirstStepsPane } from '../../features/lessons/first-steps'
import { isBusy, useLessonRun } from '../../features/lessons/lesson-store'
import { useWindow } from '../../state/window/lab'
import type { WindowState } from '../../state/window/window-state'
import { BUILD_PANEL } from '../../state/window/preferences'
import { useLayout } from '../../ui/layout'
import { EDITOR } from '../editor'
import { panelAt } from '../panels'
import { useNarrationFirst } from './narration-first'
import { useLeftContent } from './open-panel'
import { orderPanes, type Pane, paneOrder, showPane, useFrontPane } from './panes'

const TABLET_PX = 600

/** The edge of the pane in a compact layout: a tab for each open pane, and a button that enlarges the pane. */
export function PaneBar() {
  const panes = useOpenPanes()
  const selection = useWindow((state) => state.selection)
  const [taps, setTaps] = useState(0)
  const lesson = useLessonRun()
  const isNarrationFirst = useNarrationFirst([selection, taps, panes.map(({ content }) => content).join()])
  // A lesson that has paused the ring needs its button.
  const yields = useLayout() === 'stacked' && isNarrationFirst && (lesson === null || isBusy(lesson))
  const frontPane = useFrontPane()
  const front = yields ? null : frontPane
  const before = useRef<readonly Pane[]>([])
  useLayoutEffect(() => {
    paneOrder.update((order) => orderPanes(order, before.current, panes))
    before.current = panes
  })
  useLayoutEffect(() => () => paneOrder.update(() => []), [])
  useLayoutEffect(() => {
    const { dataset } = document.documentElement
    if (front !== null) dataset.pane = front
    return () => void delete dataset.pane
  }, [front])
  if (panes.length === 0) return <FirstStepsPane />
  return (
    <nav className="pane-bar" aria-label="Open panels">
      {panes.length < 2 && !yields
        ? null
        : panes.map(({ id, label }) => (
            <button
              key={id}
              type="button"
              className="pane-tab cut"
              aria-current={id === front}
              onClick={() => {
                setTaps(taps + 1)
                showPane(id)
              }}
            >
              {label}
            </button>
          ))}
      {front === 'walkthrough' || yields ? null : <Enlarge key={front} />}
    </nav>
  )
}

function Enlarge() {
  const [isLarge, setLarge] = useState(false)
  const Icon = isLarge ? ChevronsDownUp : ChevronsUpDown
  return (
    <button
      type="button"
      className="button icon over pane-enlarge"
      aria-label="Enlarge the panel"
      aria-pressed={isLarge}
      onClick={() => setLarge(!isLarge)}
    >
      <Icon size={16} strokeWidth={1.75} />
    </button>
  )
}

/** Of panes that open together, the first comes to the front. */
function useOpenPanes(): Pane[] {
  const { lesson, guided, panel: left } = useLeftContent()
  const player = usePlayer()
  const drawer = useWindow((state) => panelAt('drawer', state))
  const inspected = useWindow(inspectedOf)
  // The editor marks the lines of a failed level's step. A phone has no room for them below the stage.
  const isTablet = useLayout() === 'stacked' && innerWidth >= TABLET_PX
  const followsWalkthrough = EDITOR !== null && left?.id === BUILD_PANEL && player?.level !== undefined && isTablet
  const panes: Pane[] = []
  // Lessons and scenarios select nodes and keys as they go, which must not hide their own text.
  if (lesson !== null) {
    const content = `${lesson.lesson.id} ${lesson.at} ${JSON.stringify(lesson.guess)}`
    panes.push({ id: 'left', label: 'Lesson', content, holdsFront: isBusy(lesson) })
  } else if (guided !== null)
    panes.push({
      id: 'left',
      label: 'Scenario',
      content: `${guided.startedAtMs}`,
      holdsFront: guided.state === 'running'
    })
  else if (left !== null) panes.push({ id: 'left', label: left.label, content: left.id, followsWalkthrough })
  if (player !== null) panes.push({ id: 'walkthrough', label: 'Walkthrough', content: `${player.subject?.seq}` })
  else if (inspected !== null) panes.push({ id: 'inspector', label: 'Inspector', content: inspected })
  if (drawer !== null) panes.push({ id: 'drawer', label: drawer.label, content: drawer.id })
  return panes
}

/** Identifies what the inspector shows; null if it is closed. */
function inspectedOf(state: WindowState): string | null {
  const shown = state.pinned ?? state.selection
  switch (shown?.kind) {
    case undefined:
      return chosenNodes(state).length > 0 ? 'nodes' : null
    case 'node':
    case 'key':
      return `${shown.kind} ${shown.id}`
    case 'lookup':
      return `lookup ${shown.lookup.lookup}`
    case 'event':
      return `event ${shown.event.seq}`
    case 'service':
      return shown.service
  }
}
