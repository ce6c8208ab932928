/** The command line of the program with the window. Chromium reads the same one: its switches pass, anything else is named. */
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { LINK_SCHEME } from '../../shared/limits'
import { API_OPTIONS, type ApiSettings, apiSettings } from './api-options'
import { type LabStart, labStart, WINDOW_OPTIONS } from './lab-options'
import { OptionError, readOptions, usageOf, type Values, wholeNumber } from './options'

/** What the command line asks for. */
export type Start =
  | { kind: 'say'; text: string }
  /** A command that needs no window; `args` are its name and what follows. */
  | { kind: 'command'; args: string[] }
  | ({ kind: 'window' } & WindowStart)

/** `file` is the snapshot to open, `link` what to show of the ring; `profile` the folder of settings and logs. */
export interface WindowStart extends LabStart {
  readonly file: string | null
  readonly link: string | null
  readonly profile: string | null
  readonly api: ApiStart | null
}

/** The HTTP door beside the window, where somebody asked for one. */
export interface ApiStart {
  /** 0 picks a free one. */
  port: number
  settings: ApiSettings
}

const USAGE = `usage: torus-lab [options] [FILE]

  FILE                   open a snapshot, as --open does
  torus-lab:LINK         show what a copied link names
${usageOf(WINDOW_OPTIONS)}

torus-lab COMMAND        what needs no window: serve, node, put, get, status and more;
                         torus-lab COMMAND --help explains each, docs/command-line.md all
`

/** Switches of Chromium and Electron that people or systems give to a desktop program. */
const CHROMIUM_SWITCHES = new Set(
  `allow-file-access-from-files auto-detect class disable-dev-shm-usage disable-features disable-gpu
  disable-gpu-compositing disable-gpu-sandbox disable-hang-monitor disable-seccomp-filter-sandbox
  disable-setuid-sandbox disable-software-rasterizer enable-features enable-logging enable-wayland-ime
  enable-unsafe-swiftshader force-color-profile force-device-scale-factor force-prefers-reduced-motion
  force-renderer-accessibility gtk-version headless high-dpi-support host-resolver-rules ignore-gpu-blocklist
  in-process-gpu inspect inspect-brk js-flags lang log-file log-level log-net-log name no-first-run no-proxy-server
  no-sandbox no-zygote original-process-start-time ozone-platform ozone-platform-hint password-store
  proxy-bypass-list proxy-server remote-debugging-pipe remote-debugging-port trace-startup use-angle use-gl v
  vmodule wayland-text-input-version`.split(/\s+/)
)

const isForChromium = (arg: string): boolean =>
  arg.startsWith('-psn_') || (arg.startsWith('--') && CHROMIUM_SWITCHES.has(arg.slice(2).split('=', 1)[0] as string))

/** Whether an argument is one of our links rather than a file. */
export const isLink = (text: string): boolean => text.toLowerCase().startsWith(LINK_SCHEME)

/** Reads the arguments after the program's name. `commands` are the words that ask for no window. Throws OptionError. */
export function readCommandLine(args: readonly string[], version: string, commands: readonly string[]): Start {
  const end = args.includes('--') ? args.indexOf('--') : args.length
  const ours = args.filter((arg, i) => i > end || !isForChromium(arg))
  // What follows a command is judged by it.
  if (ours[0] !== undefined && commands.includes(ours[0])) return { kind: 'command', args: ours }
  const { values, rest } = readOptions(ours, WINDOW_OPTIONS)
  if (values.help === true) return { kind: 'say', text: USAGE }
  if (values.version === true) return { kind: 'say', text: `torus-lab ${version}\n` }
  const links = rest.filter(isLink)
  if (links.length > 1) throw new OptionError(`more than one link: ${links[1]}`)
  const files = [values.open, ...rest.filter((arg) => !isLink(arg))].filter((file) => file !== undefined)
  if (files.length > 1) throw new OptionError(`more than one file: ${files[1]}`)
  const profile = values['user-data-dir']
  return {
    kind: 'window',
    ...labStart(values),
    file: files[0] === undefined ? null : pathOf(files[0]),
    link: links[0] ?? null,
    profile: profile === undefined ? null : resolve(profile),
    api: apiStart(values)
  }
}

function apiStart(values: Values<typeof WINDOW_OPTIONS>): ApiStart | null {
  const port = wholeNumber('api-port', values['api-port'], { least: 0, most: 65_535, fallback: undefined })
  if (port !== undefined) return { port, settings: apiSettings(values) }
  const orphan = Object.keys(API_OPTIONS).find((name) => name in values)
  if (orphan !== undefined) throw new OptionError(`--${orphan} needs --api-port`)
  return null
}

/** Systems hand a file over as its path or as its URL. */
function pathOf(file: string): string {
  if (!file.startsWith('file:')) return resolve(file)
  try {
    return fileURLToPath(file)
  } catch {
    throw new OptionError(`no file of this machine: ${file}`)
  }
}
