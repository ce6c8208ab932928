import { useEffect, useState, type DragEvent } from 'react'
import { listenToKeys } from '../palette/shortcuts'
import { ForkView } from '../../features/fork/fork-view'
import { Overlays } from '../overlays/overlays'
import { watchAttention } from '../../state/window/user-activity'
import { openFile } from '../files/open-file'
import { watchFollowedKey } from '../../actions/follow'
import { closeFork, confirmFirst, openSheet, toast } from '../../actions/window'
import { useWindow } from '../../state/window/lab'
import { followAddress } from '../open-link'
import { recallBookmarks } from '../../actions/rewind'
import { watchRoutes } from '../../actions/route-drawing'
import { guardScenario } from '../../actions/scenario'
import { watchScenes } from '../../state/stage/scene'
import { readSettings } from '../../actions/settings'
import { dropRetargetedClicks } from '../../ui/clicks'
import { Banner } from './banner'
import { keepButtonsUncovered } from './notice-position'
import { OverloadNotice } from './overload-notice'
import { BottomBar } from './bottom-bar'
import { Drawer } from './drawer'
import { PaneBar } from './pane-bar'
import { ErrorBoundary } from './error-boundary'
import { Body } from './body'
import { LiveRegion, Toasts } from './toasts'
import { TopBar } from './top-bar'
import { besideEditor, useRootStyle, useViewport } from './viewport'
import { closeWalkthroughsOnAction } from '../../features/walkthrough/auto-close'
import { useSlowMotionAtStart } from '../../features/slow-motion/speed-control'
import { watchFailedRuns } from '../../features/programs/failed-run'
import { EDITOR } from '../editor'
import { startBuildChord } from '../../features/programs/levels'

const DROP_TEXT =
  EDITOR === null ? 'Drop a snapshot, recording, lesson, scenario or key file' : 'Drop node.py or a snapshot to open it'

/** The whole window: top bar, banner, the ring with its side panels, drawer and bottom bar. */
export function App() {
  const viewport = useViewport()
  useRootStyle()
  // Register this first, so that typing through an input method also counts as activity.
  useEffect(watchAttention, [])
  useEffect(listenToKeys, [])
  useEffect(dropRetargetedClicks, [])
  useEffect(closeWalkthroughsOnAction, [])
  useSlowMotionAtStart()
  useEffect(watchScenes, [])
  useEffect(watchRoutes, [])
  useEffect(guardScenario, [])
  const open = useWindow((state) => state.connection.state === 'open')
  useEffect(() => (open ? void readSettings() : undefined), [open])
  const loaded = useWindow((state) => state.live.loaded)
  useEffect(() => (loaded ? watchFollowedKey() : undefined), [loaded])
  useEffect(() => (loaded ? followAddress() : undefined), [loaded])
  useEffect(() => (loaded ? recallBookmarks() : undefined), [loaded])
  useEffect(watchFailedRuns, [])
  const runsProgram = useWindow((state) => state.live.settings.program === true)
  useEffect(() => (loaded ? (EDITOR?.start ?? startBuildChord)(runsProgram) : undefined), [loaded, runsProgram])
  const drop = useFileDrop()
  const fork = useWindow((state) => state.fork)
  return (
    <div className="frame" {...drop.handlers}>
      <a className="skip" href="#stage">
        Skip to the ring
      </a>
      <ErrorBoundary name="The top bar">
        <TopBar viewport={viewport} />
      </ErrorBoundary>
      <EditorColumn isDocked={viewport.layout === 'desktop'} />
      <div className="banners">
        <ErrorBoundary name="The banner">
          <Banner />
          {viewport.layout === 'desktop' ? null : <OverloadNotice />}
        </ErrorBoundary>
      </div>
      {fork === null && viewport.layout !== 'desktop' ? (
        <ErrorBoundary name="The list of open panels">
          <PaneBar />
        </ErrorBoundary>
      ) : null}
      {fork === null ? (
        <Body viewport={EDITOR === null ? viewport : besideEditor(viewport)} />
      ) : (
        <ErrorBoundary key={fork.atMs} name="The fork" onRetry={closeFork}>
          <ForkView atMs={fork.atMs} />
        </ErrorBoundary>
      )}
      {fork === null ? <Drawer /> : null}
      <ErrorBoundary name="The bottom bar">
        <BottomBar />
      </ErrorBoundary>
      {drop.over ? <div className="drop">{DROP_TEXT}</div> : null}
      <ErrorBoundary name="The messages">
        <div className="notices" ref={keepButtonsUncovered}>
          {viewport.layout === 'desktop' ? <OverloadNotice /> : null}
          <Toasts />
        </div>
      </ErrorBoundary>
      <ErrorBoundary name="The dialog" onRetry={closeOverlays}>
        <Overlays />
      </ErrorBoundary>
      <ErrorBoundary name="The announcements">
        <LiveRegion />
      </ErrorBoundary>
    </div>
  )
}

/** In a compact layout, the workspace is a panel instead. */
function EditorColumn({ isDocked }: { isDocked: boolean }) {
  if (EDITOR === null) return null
  return (
    <ErrorBoundary name="The editor">
      {isDocked ? <EDITOR.Workspace /> : null}
      <EDITOR.Manual />
    </ErrorBoundary>
  )
}

function closeOverlays(): void {
  openSheet(null)
  confirmFirst(null)
}

/** A file can be dropped anywhere on the window. */
function useFileDrop() {
  const [over, setOver] = useState(false)
  const hasFile = (event: DragEvent) => [...event.dataTransfer.types].includes('Files')
  const handlers = {
    onDragOver: (event: DragEvent) => {
      if (!hasFile(event)) return
      event.preventDefault()
      setOver(true)
    },
    onDragLeave: (event: DragEvent) => {
      if (!(event.relatedTarget instanceof Node)) setOver(false)
    },
    onDrop: (event: DragEvent) => {
      if (!hasFile(event)) return
      event.preventDefault()
      setOver(false)
      const [file, ...others] = event.dataTransfer.files
      if (file === undefined) return
      if (others.length > 0) toast('warn', `Only ${file.name} is opened. Drop one file at a time.`)
      void openFile(file)
    }
  }
  return { over, handlers }
}
