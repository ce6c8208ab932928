/** Commands for requests, keys, faults and the protocol clock. */
import { readOnlyReason, shownLab } from '../../state/window/lab'
import { flightsOf } from '../../state/stage/slow-motion'
import {
  openNextFlight,
  setRate,
  setSlowMotion,
  stepRound,
  stepToNextChange,
  toggleMaintenance,
  togglePause
} from '../clock'
import { acknowledgeLosses } from '../lab'
import { togglePlay } from '../rewind'
import { beginRequest, runRequest } from '../request'
import { clearAllFaults, decide, hasFaultsToUndo } from '../fault'
import { openSheet, showInDrawer } from '../window'
import { type Command, noNodes } from './command'

const SLOW_MOTION_TITLES = { off: 'off', actions: 'for my actions', always: 'always' } as const

const RATES = [
  { rate: 1, label: '1×' },
  { rate: 1 / 4, label: '¼×' },
  { rate: 1 / 50, label: '1/50×' },
  { rate: 1 / 250, label: '1/250×' }
] as const

export const REQUEST_COMMANDS: readonly Command[] = [
  {
    id: 'request.put',
    title: 'Put a key',
    keywords: 'write store set insert add new create save update value data',
    group: 'Requests',
    keys: ['p'],
    run: () => beginRequest('put'),
    blocked: noNodes
  },
  {
    id: 'request.get',
    title: 'Get a key',
    keywords: 'read lookup find fetch retrieve search query look up value data',
    group: 'Requests',
    keys: ['g'],
    run: () => beginRequest('get'),
    blocked: noNodes
  },
  {
    id: 'request.delete',
    title: 'Delete a key',
    keywords: 'remove erase value data',
    group: 'Requests',
    keys: ['d'],
    run: () => beginRequest('delete'),
    blocked: noNodes
  },
  {
    id: 'request.run',
    title: 'Run the request',
    keywords: 'send submit execute',
    group: 'Requests',
    keys: ['ctrl+enter'],
    run: () => void runRequest(),
    blocked: noNodes
  },
  {
    id: 'losses.acknowledge',
    title: 'Acknowledge lost keys',
    keywords: 'dismiss clear warning data loss',
    group: 'Requests',
    keys: ['k'],
    run: () => void acknowledgeLosses(),
    blocked: (state) => readOnlyReason(state) ?? (state.live.health.lostKeys === 0 ? 'No keys are lost.' : null)
  },
  {
    id: 'key.generate',
    title: 'Generate keys…',
    keywords: 'load bulk add insert many random sample fill populate data',
    group: 'Requests',
    run: () => openSheet('generate'),
    blocked: noNodes
  },
  {
    id: 'key.import',
    title: 'Import keys from a file…',
    keywords: 'load bulk csv upload json data',
    group: 'Requests',
    run: () => openSheet('import'),
    blocked: noNodes
  }
]

export const CLOCK_COMMANDS: readonly Command[] = [
  {
    id: 'clock.pause',
    title: 'Pause or resume; in the past: play or stop',
    keywords: 'freeze continue unpause simulation',
    group: 'Clock',
    keys: ['space'],
    run: (state) => void (state.rewound === null ? togglePause() : togglePlay()),
    blocked: (state) => (state.rewound === null ? readOnlyReason(state) : null)
  },
  {
    id: 'clock.step',
    title: 'Step one stabilization round',
    keywords: 'stabilize stabilise maintenance tick fix fingers',
    group: 'Clock',
    keys: ['>'],
    run: () => void stepRound(),
    blocked: noNodes
  },
  {
    id: 'clock.next',
    title: 'Step to the next change',
    keywords: 'through watch debug debugger single',
    group: 'Clock',
    keys: ['.'],
    run: () => void stepToNextChange(),
    blocked: noNodes
  },
  ...(['actions', 'always', 'off'] as const).map((mode): Command => ({
    id: `clock.slow.${mode}`,
    title: `Slow motion: ${SLOW_MOTION_TITLES[mode]}`,
    keywords: mode === 'off' ? 'real time faster speed up turn disable animations' : 'slower down speed watch live',
    group: 'Clock',
    run: () => void setSlowMotion(mode),
    blocked: readOnlyReason
  })),
  {
    id: 'view.flight',
    title: 'Open a message in flight',
    keywords: 'inspect fields drop deliver',
    group: 'Clock',
    keys: ['m'],
    run: openNextFlight,
    blocked: (state) => (flightsOf(shownLab(state)).length === 0 ? 'No message is in flight.' : null)
  },
  {
    id: 'clock.maintenance',
    title: 'Pause or resume maintenance only',
    keywords: 'stop stabilization',
    group: 'Clock',
    run: () => void toggleMaintenance(),
    blocked: noNodes
  },
  ...RATES.map(({ rate, label }): Command => ({
    id: `clock.rate.${label}`,
    title: `Run maintenance at ${label}`,
    keywords: 'speed rate timers',
    group: 'Clock',
    run: () => void setRate(rate),
    blocked: readOnlyReason
  })),
  {
    id: 'faults.matrix',
    title: 'Faults: matrix, active faults, held messages',
    keywords: 'network inject block drop',
    group: 'Clock',
    run: () => showInDrawer('faults')
  },
  {
    id: 'faults.clear',
    title: 'Undo all faults',
    keywords: 'heal partition split clear fix repair reconnect network',
    group: 'Clock',
    keys: ['shift+m'],
    run: () => void clearAllFaults(),
    blocked: (state) => readOnlyReason(state) ?? (hasFaultsToUndo(state.live) ? null : 'No fault is active.')
  },
  {
    id: 'held.deliver',
    title: 'Deliver the oldest held message',
    keywords: 'release send',
    group: 'Clock',
    run: (state) =>
      void decide(
        'deliver',
        state.live.held.slice(0, 1).map(({ held }) => held)
      ),
    blocked: (state) => readOnlyReason(state) ?? (state.live.held.length === 0 ? 'No message is held.' : null)
  },
  {
    id: 'latency',
    title: 'Delay messages…',
    keywords: 'slow latency lag network',
    group: 'Clock',
    run: () => openSheet('latency'),
    blocked: readOnlyReason
  }
]
