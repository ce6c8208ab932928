import { spawn } from 'node:child_process'
import { windowsTool } from '../util/windows-tool'

/** Opens a link in the system's browser. Best effort: the link is also printed. */
export function openInBrowser(link: string): void {
  const hasDisplay = Boolean(process.env['DISPLAY'] || process.env['WAYLAND_DISPLAY'])
  const [command, args] =
    process.platform === 'darwin'
      ? (['open', [link]] as const)
      : process.platform === 'win32'
        ? ([windowsTool('rundll32.exe'), ['url.dll,FileProtocolHandler', link]] as const)
        : (['xdg-open', [link]] as const)
  if (command === 'xdg-open' && !hasDisplay) return
  const browser = spawn(command, args, { stdio: 'ignore', detached: true })
  browser.on('error', () => {})
  browser.unref()
}
