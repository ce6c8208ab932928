import * as Ariakit from '@ariakit/react'
import { Check, ChevronDown } from 'lucide-react'
import { memo } from 'react'
import { runCommand } from '../../actions/commands/command'
import { command } from '../../actions/commands/commands'
import { SERVICE_WORDS, SERVICES } from '../../../shared/model/services/registry'
import { MenuButton, MenuChoice, MenuItem, MenuLine, MenuTitle } from '../../ui/menu'
import { usePreference } from '../../state/window/lab'
import type { Layers } from '../../state/window/preferences'
import { setLayer, setSpacing } from '../../actions/window'
import { useOffers } from '../../state/window/offered'
import { keyLabel } from '../../ui/key-label'

const LAYERS: readonly [keyof Layers, string][] = [
  ['fingers', 'Fingers'],
  ['successors', 'Successors'],
  ['predecessors', 'Predecessors'],
  ['keys', 'Keys'],
  ['traffic', 'Request traffic'],
  ['maintenance', 'Maintenance traffic'],
  ['arcs', 'Arcs'],
  ['copies', 'Copies of a node']
]

const SERVICES_TITLE = 'Beside the ring'

const COMMANDS: readonly (readonly [id: string, words: string, shortcut?: string] | string)[] = [
  'Choose several nodes',
  ['choose.lasso', 'Draw around them', 'O'],
  ['choose.dialog', 'By number or arc…'],
  ['choose.all', 'All nodes', keyLabel('ctrl+a')],
  ['choose.third', 'Every third node'],
  ['choose.others', 'Invert the choice'],
  ['choose.none', 'None', 'Esc'],
  SERVICES_TITLE,
  ...SERVICES.map((service) => [`view.service.${service}`, SERVICE_WORDS[service].title] as const),
  'Zoom',
  ['view.zoomIn', 'Zoom in', '+'],
  ['view.zoomOut', 'Zoom out', '−'],
  ['view.fit', 'Whole ring', '0']
]

/** The View menu: spacing, layers, selection, services and zoom. */
export const ViewMenu = memo(function ViewMenu() {
  return (
    <MenuButton label="View" className="over view" items={<Items />}>
      View
      <ChevronDown size={14} strokeWidth={2} aria-hidden="true" />
    </MenuButton>
  )
})

function Items() {
  const spacing = usePreference('spacing')
  const layers = usePreference('layers')
  const offers = useOffers()
  const commands = COMMANDS.filter((entry) =>
    typeof entry === 'string' ? entry !== SERVICES_TITLE || offers('view.service.raft') : offers(entry[0])
  )
  return (
    <>
      <MenuTitle>Node positions</MenuTitle>
      <MenuChoice checked={spacing === 'true'} onRun={() => setSpacing('true')} shortcut="A">
        True angle
      </MenuChoice>
      <MenuChoice checked={spacing === 'even'} onRun={() => setSpacing('even')} shortcut="A">
        Even spacing
      </MenuChoice>
      <MenuLine />
      <MenuTitle>Show</MenuTitle>
      {LAYERS.filter(([layer]) => offers(`view.layer.${layer}`)).map(([layer, words]) => (
        <Toggle key={layer} label={words} isOn={layers[layer]} onChange={(isOn) => setLayer(layer, isOn)} />
      ))}
      {commands.map((entry) =>
        typeof entry === 'string' ? (
          <div key={entry} role="presentation">
            <MenuLine />
            <MenuTitle>{entry}</MenuTitle>
          </div>
        ) : (
          <MenuItem key={entry[0]} shortcut={entry[2]} onRun={() => runCommand(command(entry[0]))}>
            {entry[1]}
          </MenuItem>
        )
      )}
    </>
  )
}

function Toggle({ label, isOn, onChange }: { label: string; isOn: boolean; onChange: (isOn: boolean) => void }) {
  return (
    <Ariakit.MenuItem
      className="menu-item"
      role="menuitemcheckbox"
      aria-checked={isOn}
      hideOnClick={false}
      onClick={() => onChange(!isOn)}
    >
      <span className="menu-check">{isOn ? <Check size={14} strokeWidth={2} /> : null}</span>
      {label}
    </Ariakit.MenuItem>
  )
}
