import { spawn } from 'node:child_process'
import { join } from 'node:path'

/** Opens a link in the system's browser. Best effort: the link is also printed. */
export function openInBrowser(link: string): void {
  const hasDisplay = Boolean(process.env['DISPLAY'] || process.env['WAYLAND_DISPLAY'])
  // Windows searches the working directory for a bare name, and the portable app's is often the Downloads folder.
  const rundll = join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'rundll32.exe')
  const [command, args] =
    process.platform === 'darwin'
      ? (['open', [link]] as const)
      : process.platform === 'win32'
        ? ([rundll, ['url.dll,FileProtocolHandler', link]] as const)
        : (['xdg-open', [link]] as const)
  if (command === 'xdg-open' && !hasDisplay) return
  const browser = spawn(command, args, { stdio: 'ignore', detached: true })
  browser.on('error', () => {})
  browser.unref()
}
