/** Actions on the nodes' clock: slow motion, pausing and stepping, and the messages in flight. */
import type { FlightView } from '../../shared/model/schemas/slow-motion'
import { isAboutRange } from '../../shared/narration/exchanges'
import { shownFlights } from '../state/stage/flights'
import { readOnlyReason, windowStore } from '../state/window/lab'
import type { LabView } from '../state/model/lab-view'
import type { SlowMotion } from '../state/window/preferences'
import { openFlightStore, shownNarration, slowMotionBlocker } from '../state/stage/slow-motion'
import { requestOrToast } from './lab'
import { isPaced, slowDown } from './slow-down'
import { prefer, toast } from './window'

const liveLab = (): LabView => windowStore.get().live

/** Whether Pause can stop messages and deadlines too. Otherwise it stops only maintenance. */
export const canPauseAll = (lab: LabView): boolean => lab.clock.slow !== undefined || slowMotionBlocker(lab) === null

export async function togglePause(): Promise<void> {
  await (liveLab().clock.paused ? resume() : pause())
}

async function pause(): Promise<boolean> {
  const { live, preferences } = windowStore.get()
  if (!canPauseAll(live)) return (await requestOrToast('clock.set', { paused: true })) !== null
  const { messageMs, slowMotion } = preferences
  const start = live.clock.slow === undefined ? { messageMs, automatic: slowMotion !== 'always', paced: isPaced() } : {}
  return (await requestOrToast('clock.slow', { ...start, paused: true })) !== null
}

async function resume(): Promise<void> {
  const { live, preferences } = windowStore.get()
  const { slow } = live.clock
  const isRealTime = slow === undefined || (slow.automatic && preferences.slowMotion === 'off')
  if (isRealTime) await requestOrToast('clock.set', { paused: false })
  else await requestOrToast('clock.slow', { paused: false, paced: isPaced() })
}

let isStepping = false

/** Runs the ring to its next change, and pauses there. Without slow motion, it runs one stabilization round. */
export async function stepToNextChange(): Promise<void> {
  if (!canPauseAll(liveLab())) return stepRound()
  if (isStepping) return
  isStepping = true
  try {
    if (liveLab().clock.slow === undefined && !(await pause())) return
    const step = await requestOrToast('clock.next', {})
    if (step?.changed === false && liveLab().clock.paused)
      toast('info', 'Nothing changed. Add a node, crash one or send a request, then step again.')
  } finally {
    isStepping = false
  }
}

/** Runs one stabilization round on every live node. */
export async function stepRound(): Promise<void> {
  await requestOrToast('clock.step', {})
}

/** Pauses or resumes maintenance alone, so that requests are still answered. */
export async function toggleMaintenance(): Promise<void> {
  const { paused, slow } = liveLab().clock
  await requestOrToast('clock.set', { paused: slow !== undefined || !paused })
}

/** Sets the speed of maintenance alone. */
export async function setRate(rate: number): Promise<void> {
  await requestOrToast('clock.set', { rate })
}

export async function returnToRealTime(): Promise<void> {
  await requestOrToast('clock.set', { rate: 1, paused: false })
}

/** Saves when the ring runs in slow motion, and applies that to the present. */
export async function setSlowMotion(slowMotion: SlowMotion): Promise<void> {
  prefer({ slowMotion })
  const { slow, paused } = liveLab().clock
  if (slow === undefined) return slowMotion === 'always' ? slowDown() : undefined
  if (slowMotion === 'off' && !paused) return returnToRealTime()
  await requestOrToast('clock.slow', { automatic: slowMotion !== 'always' })
}

/** Saves how long a message takes, and applies that to the present. Choosing a speed turns slow motion on. */
export async function setMessageMs(messageMs: number): Promise<void> {
  const { slowMotion } = windowStore.get().preferences
  prefer({ messageMs, slowMotion: slowMotion === 'off' ? 'actions' : slowMotion })
  if (liveLab().clock.slow !== undefined) await requestOrToast('clock.slow', { messageMs })
}

/** Shows a message's fields. The ring pauses meanwhile, so that the user can still decide on the message. */
export function openFlight(message: FlightView): void {
  const state = windowStore.get()
  const pauses = readOnlyReason(state) === null && !state.live.clock.paused
  openFlightStore.update((before) => ({ message, hasPaused: pauses || before?.hasPaused === true }))
  if (pauses) void pause()
}

/** Opens the message after the open one. Messages with a label come first, and a narration has only those of its range. */
export function openNextFlight(): void {
  const state = windowStore.get()
  const narration = state.live.settings.program === true ? null : shownNarration(state)
  const flights = shownFlights(state)
    .filter(({ label, message }) => narration === null || label !== null || isAboutRange(narration, message))
    .sort((a, b) => Number(a.label === null) - Number(b.label === null))
    .map(({ message }) => message)
  if (flights.length === 0 && narration !== null) return toast('info', 'No message about this range is in flight now.')
  const at = flights.findIndex(({ flight }) => flight === openFlightStore.get()?.message.flight)
  const next = flights[(at + 1) % flights.length]
  if (next !== undefined) openFlight(next)
}

/** Closes the open message, after dropping or delivering it if there is a decision. */
export async function closeFlight(decision?: 'drop' | 'deliver'): Promise<void> {
  const open = openFlightStore.get()
  if (open === null) return
  openFlightStore.update(() => null)
  if (decision !== undefined) await requestOrToast('clock.decide', { flight: open.message.flight, decision })
  if (open.hasPaused && liveLab().clock.slow !== undefined) await resume()
}
