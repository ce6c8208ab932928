/** The list of the window's commands, each defined once. `all-commands` adds those that open panels and files. */
import { exportPicture } from '../../picture/export-picture'
import { exportRingPicture, exportSnapshot, restoreSnapshot } from '../file'
import { openSheet, prefer, resetPreferences, showAtLeft } from '../window'
import { type Command, noNodes, noSnapshot } from './command'
import { CHOICE_COMMANDS } from './multi-select-commands'
import { CLOCK_COMMANDS, REQUEST_COMMANDS } from './lab-commands'
import { NODE_COMMANDS } from './node-commands'
import { TIME_COMMANDS } from './time-commands'
import { VIEW_COMMANDS } from './view-commands'
import { EDITOR_PATH } from '../../../shared/programs/editor-page'
import { IS_IN_TAB } from '../../ui/runtime'
import { BUILD_PANEL } from '../../state/window/preferences'

const FILE_COMMANDS: readonly Command[] = [
  {
    id: 'lab.share',
    title: 'Share this ring…',
    keywords: 'viewers class phones link QR code invite students broadcast',
    group: 'Files',
    run: () => openSheet('share')
  },
  {
    id: 'file.export',
    title: 'Export JSON snapshot',
    keywords: 'save download backup ring state',
    group: 'Files',
    keys: ['ctrl+e'],
    run: exportSnapshot
  },
  {
    id: 'file.svg',
    title: 'Export picture as SVG',
    keywords: 'save download image screenshot vector',
    group: 'Files',
    run: () => void exportRingPicture('svg', exportPicture)
  },
  {
    id: 'file.png',
    title: 'Export picture as PNG',
    keywords: 'save download image screenshot',
    group: 'Files',
    run: () => void exportRingPicture('png', exportPicture)
  },
  {
    id: 'file.records',
    title: 'Recordings: export a span, earlier runs, compare…',
    keywords: 'video movie record history',
    group: 'Files',
    run: () => openSheet('records')
  },
  {
    id: 'file.restore',
    title: 'Restore snapshot as live ring…',
    keywords: 'load backup',
    group: 'Files',
    run: restoreSnapshot,
    blocked: noSnapshot
  }
]

const HELP_COMMANDS: readonly Command[] = [
  {
    id: 'help.keys',
    title: 'Keyboard shortcuts',
    keywords: 'hotkeys keys bindings',
    group: 'Help',
    keys: ['?'],
    run: () => openSheet('keys-help')
  },
  {
    id: 'help.callouts',
    title: 'Show the first steps again',
    keywords: 'tour intro tutorial getting started',
    group: 'Help',
    run: () => prefer({ callout: 0 }),
    blocked: noNodes
  },
  {
    id: 'help.reset',
    title: 'Reset theme, layers and panel sizes',
    keywords: 'default layout',
    group: 'Help',
    run: resetPreferences
  },
  {
    id: 'help.single',
    title: 'Turn single-key shortcuts on or off',
    keywords: 'disable hotkeys keyboard',
    group: 'Help',
    run: (state) => prefer({ singleKeys: !state.preferences.singleKeys })
  },
  {
    id: 'help.build',
    title: 'Build Chord',
    keywords: 'levels program student starter implement code write own assignment homework python',
    group: 'Help',
    run: ({ live }) =>
      IS_IN_TAB || live.settings.program === true
        ? showAtLeft(BUILD_PANEL)
        : void open(EDITOR_PATH, '_blank', 'noopener')
  }
]

/** All commands except those that open panels and files, in the order of the shortcut list. */
export const COMMANDS: readonly Command[] = [
  ...NODE_COMMANDS,
  ...CHOICE_COMMANDS,
  ...REQUEST_COMMANDS,
  ...CLOCK_COMMANDS,
  ...VIEW_COMMANDS,
  ...TIME_COMMANDS,
  ...FILE_COMMANDS,
  ...HELP_COMMANDS
]

/** Returns the command with this id. Throws on an unknown id, which is a bug. */
export function command(id: string): Command {
  const found = COMMANDS.find((entry) => entry.id === id)
  if (found === undefined) throw new Error(`unknown command: ${id}`)
  return found
}
