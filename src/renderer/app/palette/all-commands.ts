/** All commands, including those that open panels. Read by the palette, the shortcuts and the shortcut list. */
import { openPanel, PANELS } from '../panels'
import type { Command } from '../../actions/commands/command'
import { COMMANDS } from '../../actions/commands/commands'

export const ALL_COMMANDS: readonly Command[] = [
  ...COMMANDS,
  ...PANELS.flatMap((panel): Command[] =>
    panel.shortcut === undefined
      ? []
      : [
          {
            id: `panel.${panel.id}`,
            title: `Show ${panel.label.toLowerCase()}`,
            group: 'View',
            keys: [panel.shortcut],
            run: () => openPanel(panel)
          }
        ]
  )
]
