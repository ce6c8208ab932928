import { Timer } from 'lucide-react'
import { plural } from '../../../shared/util/words'
import { SPEEDS } from '../../actions/commands/command'
import { IS_IN_TAB } from '../../ui/runtime'
import { MenuButton, MenuChoice, MenuItem, MenuLine, MenuTitle } from '../../ui/menu'
import { PauseIcon, PlayIcon, StepIcon } from '../../widgets/glyphs/icons'
import { setRate, stepRound, togglePause } from '../../actions/lab'
import { shallowEqual, useLab, useReadOnlyReason, useWindow } from '../../state/lab'
import { openSheet, prefer, showAtLeft } from '../../actions/window'
import type { WindowState } from '../../state/window-state'
import { SessionStrip } from '../../features/timeline/session-strip'
import { PresenterControls, useIsPresented } from '../../features/walkthrough/walkthrough-stage'
import { InMemoryNote } from './in-memory'
import { groupsOf, offeredPanels, openPanel, type Panel, panelAt } from '../panels'
import { showPane, useFrontPane } from './panes'
import { useClockText } from '../../state/use-now'
import { stepThrough } from '../../actions/step-through'
import { usePlayer } from '../../actions/player'

/** The fixed bottom bar: panel buttons, protocol speed, and a strip that covers the whole session. */
export function BottomBar() {
  const groups = useWindow(groupsOf, shallowEqual)
  const player = usePlayer()
  const isPresented = useIsPresented()
  return (
    <footer className="bottom">
      <nav className="bar-panels" aria-label="Panels">
        {groups.map((group) => (
          <GroupButton key={group} group={group} />
        ))}
      </nav>
      {isPresented && player !== null ? (
        <PresenterControls player={player} />
      ) : (
        <>
          <ClockControls />
          <SessionStrip />
          <LabTime />
        </>
      )}
      <LivePill />
      {IS_IN_TAB ? <InMemoryNote /> : null}
    </footer>
  )
}

/** The group's panel that is open in its default location, if any. */
function openOf(group: string, state: WindowState): Panel | null {
  const locations = ['left', 'drawer'] as const
  return (
    locations
      .map((location) => panelAt(location, state))
      .find((panel, i) => panel?.group === group && panel.place === locations[i]) ?? null
  )
}

/** Opens the group's first panel or, in the drawer, the one last used. A second click closes it. */
function GroupButton({ group }: { group: string }) {
  const open = useWindow((state) => openOf(group, state))
  const last = useWindow((state) => state.preferences.drawerPanel)
  const panels = useWindow(offeredPanels, shallowEqual).filter((panel) => panel.group === group)
  const front = useFrontPane()
  const [first] = panels
  if (first === undefined) return null
  const next = (first.place === 'drawer' ? panels.find(({ id }) => id === last) : undefined) ?? first
  const isBehind = open !== null && front !== null && front !== open.place
  const onClick = () => {
    // In a compact layout these buttons switch between panels, instead of piling them up.
    if (open === null && front !== null) prefer(next.place === 'left' ? { drawerOpen: false } : { leftPanel: '' })
    if (open === null) openPanel(next)
    else if (isBehind) showPane(open.place)
    else if (open.place === 'left') showAtLeft('')
    else prefer({ drawerOpen: false })
  }
  return (
    <button
      type="button"
      aria-expanded={open !== null && !isBehind}
      aria-keyshortcuts={first.shortcut}
      title={panels
        .map(({ label, shortcut }) =>
          shortcut === undefined ? label : `${label} (${shortcut.replace('shift+', 'Shift ').toUpperCase()})`
        )
        .join(', ')}
      onClick={onClick}
    >
      {group}
    </button>
  )
}

function ClockControls() {
  const clock = useLab((lab) => lab.clock)
  const live = useLab((lab) => lab.health.live)
  const latency = useLab((lab) => lab.faults.filter(({ what }) => what.kind === 'delay').length)
  const readOnly = useReadOnlyReason()
  const off = readOnly !== null || live === 0
  const reason = readOnly ?? (live === 0 ? 'Add a node first.' : undefined)
  const speed = SPEEDS.find((entry) => Math.abs(entry.rate - clock.rate) < 1e-9)?.label ?? `${clock.rate}×`
  const pauseWord = clock.paused ? 'Resume maintenance' : 'Pause maintenance'
  return (
    <div className="bar-clock" role="group" aria-label="Protocol clock">
      <button
        type="button"
        className="button bare icon"
        aria-label={pauseWord}
        aria-pressed={clock.paused}
        aria-keyshortcuts="Space"
        title={reason ?? `${pauseWord} (Space)`}
        disabled={off}
        onClick={() => void togglePause()}
      >
        {clock.paused ? <PlayIcon /> : <PauseIcon />}
      </button>
      <button
        type="button"
        className="button bare icon"
        aria-label="Step through"
        aria-keyshortcuts="."
        title={reason ?? 'Step through, one change at a time (.)'}
        disabled={off}
        onClick={() => void stepThrough()}
      >
        <StepIcon />
      </button>
      <MenuButton
        label={`Speed ${speed}${latency > 0 ? `, ${plural(latency, 'delay')}` : ''}`}
        className="bare speed"
        disabled={off}
        items={
          <>
            <MenuTitle>Speed of the protocol clock</MenuTitle>
            {SPEEDS.map(({ rate, label }) => (
              <MenuChoice key={label} checked={Math.abs(rate - clock.rate) < 1e-9} onRun={() => void setRate(rate)}>
                {label}
              </MenuChoice>
            ))}
            <MenuLine />
            <MenuItem shortcut="Shift ." onRun={() => void stepRound()}>
              Step one round
            </MenuItem>
            <MenuItem icon={<Timer size={14} />} onRun={() => openSheet('latency')}>
              {latency === 0 ? 'Delay messages…' : `${plural(latency, 'delay')} active…`}
            </MenuItem>
          </>
        }
      >
        <span>{speed}</span>
        {latency > 0 ? <Timer size={12} className="tone-warn" aria-hidden="true" /> : null}
      </MenuButton>
    </div>
  )
}

function LabTime() {
  const time = useClockText()
  const paused = useLab((lab) => lab.clock.paused)
  const isEmpty = useLab((lab) => lab.nodes.length === 0)
  return (
    <time
      className={isEmpty ? 'lab-clock mono hint' : 'lab-clock mono'}
      aria-label="Lab time"
      title={paused ? 'Lab time; maintenance is paused' : 'Lab time'}
    >
      {time}
    </time>
  )
}

/** Shows whether the window displays the present. */
function LivePill() {
  const player = usePlayer()
  const pill = useWindow((state) => {
    if (player !== null && player.advance === undefined) return 'REPLAY'
    if (state.snapshot !== null) return 'FILE'
    if (state.rewound !== null) return 'PAST'
    if (state.connection.state === 'closed' || state.connection.state === 'silent') return 'OFFLINE'
    return state.live.nodes.length === 0 ? 'IDLE' : 'LIVE'
  })
  return (
    <span className={`pill pill-${pill.toLowerCase()}`} data-testid="live-pill">
      {pill}
    </span>
  )
}
