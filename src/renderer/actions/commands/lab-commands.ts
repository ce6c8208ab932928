/** Commands for requests, keys, faults and the protocol clock. */
import { readOnlyReason } from '../../state/lab'
import { acknowledgeLosses, setRate, stepRound, togglePause } from '../lab'
import { togglePlay } from '../rewind'
import { beginRequest, runRequest } from '../request'
import { clearAllFaults, decide } from '../fault'
import { openSheet, showInDrawer } from '../window'
import { type Command, noNodes, SPEEDS } from './command'
import { stepThrough } from '../step-through'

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
    title: 'Pause or resume maintenance; in the past: play or stop',
    keywords: 'stabilize stabilization freeze continue unpause simulation',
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
    id: 'clock.stepThrough',
    title: 'Step through, one change at a time',
    keywords: 'slow watch debug hold messages debugger single',
    group: 'Clock',
    keys: ['.'],
    run: () => void stepThrough(),
    blocked: noNodes
  },
  ...SPEEDS.map(({ rate, label }): Command => ({
    id: `clock.rate.${label}`,
    title: `Speed ${label}`,
    keywords: rate === 1 ? 'faster normal up' : 'slower motion down',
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
    blocked: (state) => readOnlyReason(state) ?? (state.live.faults.length === 0 ? 'No fault is active.' : null)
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
