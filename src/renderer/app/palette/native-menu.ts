import { MENU_EVENT } from '../../../shared/api/menu'
import { ALL_COMMANDS } from './all-commands'
import { runCommand } from '../../actions/commands/command'

/** Runs the commands that the user picks from the desktop app's native menu. */
export function listenToMenu(): void {
  addEventListener(MENU_EVENT, (event) => {
    const command = ALL_COMMANDS.find(({ id }) => id === (event as CustomEvent<unknown>).detail)
    if (command !== undefined) runCommand(command)
  })
}
