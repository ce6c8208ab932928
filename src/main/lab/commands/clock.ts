/** Commands on the nodes' clock: its rate, pauses and slow motion. */
import { nodeLabel } from '../../../shared/ring/ids'
import type { ClockView } from '../../../shared/model/types'
import { LabFailure } from '../../host/protocol/failure'
import type { LabContext } from '../lab-context'
import type { Commands } from './types'

export function clockCommands(lab: LabContext): Commands<'clock'> {
  const { model } = lab
  return {
    'clock.set': async (request) => {
      const clock: ClockView = { rate: model.clock.rate, paused: model.clock.paused, ...defined(request) }
      if (model.clock.slow !== undefined && clock.rate === 1 && !clock.paused) await lab.slowMotion.end()
      else await lab.act('clock.set', words(clock), [], () => lab.clock.set(clock))
      return clock
    },
    'clock.slow': (request) => lab.slowMotion.set(request),
    'clock.next': async () => ({ changed: await lab.slowMotion.next() }),
    'clock.decide': async ({ flight, decision }) => {
      const message = model.flights.find((one) => one.flight === flight)
      if (message === undefined || !(await lab.host.call('land', { flight, decision })).found)
        throw new LabFailure('not-found', `message is not in flight: ${flight}`)
      const { method, isAnswer, from, to } = message
      const text = `${decision} ${isAnswer ? `the reply to ${method}` : method} from ${nodeLabel(from)} to ${nodeLabel(to)}`
      const isDrop = decision === 'drop'
      model.emit({ type: 'user', action: 'clock.decide', text, nodes: [from, to], isDrop, method })
      if (isDrop) lab.slowMotion.onDrop(message)
      return {}
    },
    'clock.step': () =>
      lab.act('clock.step', 'step one round', [], async () => {
        const { rate, paused, slow } = model.clock
        if (!paused || slow !== undefined) await lab.clock.set({ rate, paused: true })
        return lab.host.call('step', {})
      })
  }
}

function defined({ rate, paused }: { rate?: number | undefined; paused?: boolean | undefined }): Partial<ClockView> {
  return { ...(rate === undefined ? {} : { rate }), ...(paused === undefined ? {} : { paused }) }
}

function words({ rate, paused }: ClockView): string {
  if (paused) return 'pause'
  return rate === 1 ? 'run' : `run at ${rate} of real time`
}
