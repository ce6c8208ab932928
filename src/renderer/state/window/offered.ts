/** What the window offers on a ring of a student's program, to a viewer, and in a browser tab. */
import { IS_IN_TAB } from '../../ui/runtime'
import { useLab, useWindow } from './lab'
import { IS_VIEWER, suitsViewer, VIEWER_REASON } from './viewer'
import type { WindowState } from './window-state'

/** Why a command that `isOffered` rejects cannot run. */
export const NOT_OFFERED = IS_VIEWER ? VIEWER_REASON : 'Not available for a program’s nodes.'

/** The ids of the commands and panels that need the lab's own nodes, or that describe their protocol. */
const UNAVAILABLE = new Set([
  'file.restore',
  'help.callouts',
  'lab.fingersOnly',
  'lab.return',
  'losses.acknowledge',
  'node.addProcess',
  'node.declareGone',
  'node.leave',
  'panel.keys',
  'panel.lessons',
  'panel.scenarios',
  'request.delete',
  'ring.attach',
  'time.fork',
  'time.restore',
  'view.layer.copies',
  'view.layer.keys'
])
const UNAVAILABLE_PREFIX = /^(lesson|scenario|walkthrough|view\.service)\./

/** Whether the live ring or the open file is a program's. */
const involvesProgram = ({ live, snapshot }: WindowState): boolean =>
  live.settings.program === true || snapshot?.lab.settings.program === true

/** A lab in a browser tab cannot listen for viewers. */
const suitsWindow = (id: string): boolean => (IS_VIEWER ? suitsViewer(id) : !IS_IN_TAB || id !== 'lab.share')

const suitsProgram = (id: string): boolean => suitsWindow(id) && !UNAVAILABLE.has(id) && !UNAVAILABLE_PREFIX.test(id)

/** Whether the window offers the command or panel with this id. */
export const isOffered = (id: string, state: WindowState): boolean =>
  (involvesProgram(state) ? suitsProgram : suitsWindow)(id)

/** `isOffered` as a hook. */
export const useOffers = (): ((id: string) => boolean) => (useWindow(involvesProgram) ? suitsProgram : suitsWindow)

/** Whether the displayed ring is a program's. */
export const useIsProgram = (): boolean => useLab((lab) => lab.settings.program === true)
