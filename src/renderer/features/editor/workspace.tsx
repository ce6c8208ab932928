/** The editor with its buttons, and below it the levels and their verdict. */
import { redo, undo } from '@codemirror/commands'
import { openSearchPanel } from '@codemirror/search'
import { BookOpen, Ellipsis, Play } from 'lucide-react'
import { type MouseEvent, useLayoutEffect, useRef } from 'react'
import { TEMPORARY_ADDRESS } from '../../../shared/programs/editor-page'
import { chooseFile } from '../../actions/file'
import { Kbd } from '../../ui/kbd'
import { isTouchScreen } from '../../ui/layout'
import { MenuButton, MenuItem, MenuLine, MenuTitle } from '../../ui/menu'
import { useStore } from '../../ui/store'
import { LevelList, Progress, ShownVerdict } from '../programs/build-panel'
import { Finished } from '../programs/finished'
import { levelsStore, shownLevel } from '../programs/levels'
import { downloadCode, openCodeFile, resetCode, restoreCode } from './code-files'
import { attach, codeStore, mark, view } from './code-view'
import { closeManual, manualStore, showDifferences, showTutorial } from './manual'
import { ranCode, runCode, runOneLevel, tracedLines } from './run-code'
import { isUnsaved } from './saved-code'
import { ownBlocks } from './source-lines'
import { HandIn, PortabilityNote, RunOutput } from './verdict-parts'
import { labelOf, readVersions } from './versions'
import { ariaKeys, keyLabel } from '../../ui/key-label'
import { storageExpiry } from '../../ui/storage'
import './editor.css'

const MAX_BLOCKS = 5

export function Workspace() {
  const host = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => attach(host.current), [])
  const levels = useStore(levelsStore, (all) => all)
  const code = useStore(codeStore, (text) => text)
  const isEdited = useStore(ranCode, (ran) => ran !== null && ran !== code)
  return (
    <section className="workspace" aria-label="Editor">
      <h2 className="unseen">Build Chord</h2>
      <Toolbar />
      <StorageWarning />
      <div ref={host} className="code" />
      <TraceNote />
      <PortabilityNote />
      <div className="workspace-levels">
        <LevelList levels={levels} />
        <Progress levels={levels} suffix={isEdited ? ' · edited since' : ''} />
      </div>
      <div className="build-panel scroll" tabIndex={0} role="group" aria-label="Verdict">
        <ShownVerdict levels={levels} onRun={runOneLevel} />
        <Finished levels={levels} onRun={runOneLevel}>
          <HandIn isEdited={isEdited} />
        </Finished>
      </div>
      <RunOutput shown={shownLevel(levels)?.level} />
    </section>
  )
}

function toggleTutorial(): void {
  if (manualStore.get() !== null) return closeManual()
  const { level = 1, name = '' } = shownLevel(levelsStore.get()) ?? {}
  showTutorial(level, name)
}

function runOnClick({ detail }: MouseEvent): void {
  // Outside the editor, typed letters are shortcuts. A keyboard on the screen would cover the verdict.
  if (detail > 0 && !isTouchScreen()) view.focus()
  void runCode()
}

function Toolbar() {
  const isManualOpen = useStore(manualStore, (shown) => shown !== null)
  const isReady = useStore(ranCode, (ran) => ran !== null)
  return (
    <header className="workspace-bar">
      <div className="workspace-buttons">
        <button
          type="button"
          className="button primary"
          aria-keyshortcuts={ariaKeys('ctrl+enter')}
          title="Plays the levels, and restarts the live ring with this code"
          disabled={!isReady}
          onClick={runOnClick}
        >
          <Play size={14} strokeWidth={2} aria-hidden="true" />
          Run <Kbd>{keyLabel('ctrl+enter')}</Kbd>
        </button>
        <button type="button" className="button" aria-expanded={isManualOpen} onClick={toggleTutorial}>
          <BookOpen size={14} strokeWidth={1.75} aria-hidden="true" />
          Tutorial
        </button>
        <button
          type="button"
          className="button end"
          onClick={() => chooseFile('.py,.txt', (file) => void openCodeFile(file))}
        >
          Open
        </button>
        <button type="button" className="button" onClick={downloadCode}>
          Download
        </button>
      </div>
      <MenuButton label="More editor commands" className="icon" items={<MoreItems />}>
        <Ellipsis size={16} strokeWidth={1.75} />
      </MenuButton>
    </header>
  )
}

const MoreItems = () => (
  <>
    <MenuItem onRun={() => undo(view)}>Undo</MenuItem>
    <MenuItem onRun={() => redo(view)}>Redo</MenuItem>
    <MenuItem onRun={() => openSearchPanel(view)}>Find and replace</MenuItem>
    <MenuLine />
    <MenuItem onRun={resetCode}>Replace with the starter</MenuItem>
    <MenuItem onRun={showDifferences}>Differences from grading</MenuItem>
    <MenuLine />
    <VersionItems />
  </>
)

function VersionItems() {
  const versions = readVersions().filter(({ source }) => source !== codeStore.get())
  if (versions.length === 0)
    return (
      <MenuItem onRun={() => undefined} disabled>
        No earlier version to restore
      </MenuItem>
    )
  return (
    <>
      <MenuTitle>Restore an earlier version</MenuTitle>
      {versions.map((version) => (
        <MenuItem key={version.source} onRun={() => restoreCode(version.source)}>
          {labelOf(version)}
        </MenuItem>
      ))}
    </>
  )
}

function StorageWarning() {
  const cannotSave = useStore(isUnsaved, (is) => is)
  if (!cannotSave && location.search !== TEMPORARY_ADDRESS) return <ExpiryNote />
  return (
    <p className="workspace-note tone-warn" role="alert">
      {cannotSave
        ? 'This browser cannot store your code here. Download it before you close or reload the page.'
        : 'Your code is stored for this address, which ends with this lab. Download it before you stop the lab.'}
    </p>
  )
}

function ExpiryNote() {
  const expiry = storageExpiry()
  if (expiry === null) return null
  return (
    <p className="workspace-note tone-warn">{`This browser may delete your code ${expiry}. Download it to keep it.`}</p>
  )
}

function traceText(lines: readonly number[] | 'tracing' | 'unrepeatable', blocks: number): string {
  if (lines === 'tracing') return 'Finding the lines that ran in this step…'
  if (lines === 'unrepeatable') return 'No lines are marked, because this step could not be repeated.'
  if (lines.length === 0) return 'No line ran in this step.'
  return `The lines that ran in this step are marked${blocks > 0 ? ':' : '. All are in the plumbing.'}`
}

function TraceNote() {
  const lines = useStore(tracedLines, (traced) => traced)
  if (lines === null) return null
  const blocks = typeof lines === 'string' ? [] : ownBlocks(lines, ranCode.get() ?? '')
  return (
    <div className="workspace-note trace-note">
      <p role="status">{traceText(lines, blocks.length)}</p>
      {blocks.slice(0, MAX_BLOCKS).map(([first, last]) => (
        <button
          key={first}
          type="button"
          className="button bare small"
          title="Show these lines"
          onClick={() => mark({}, first)}
        >
          {first === last ? first : `${first}–${last}`}
        </button>
      ))}
    </div>
  )
}
