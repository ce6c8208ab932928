/** Commands that select several nodes. */
import { armLasso } from '../lasso'
import { everyNth } from '../../state/model/multi-select'
import { choose, chooseAll, chooseOthers, clearChoice, ringIds } from '../multi-select'
import { shownLab } from '../../state/window/lab'
import { openSheet } from '../window'
import type { WindowState } from '../../state/window/window-state'
import type { Command } from './command'

const tooFew = (state: WindowState): string | null =>
  shownLab(state).nodes.length < 2 ? 'There are fewer than two nodes.' : null

export const CHOICE_COMMANDS: readonly Command[] = [
  {
    id: 'choose.lasso',
    title: 'Choose nodes: draw around them',
    keywords: 'select multiple several lasso',
    group: 'Nodes',
    keys: ['o'],
    run: () => armLasso(true),
    blocked: tooFew
  },
  {
    id: 'choose.dialog',
    title: 'Choose nodes by number or arc…',
    keywords: 'select multiple several range random',
    group: 'Nodes',
    keys: ['shift+o'],
    run: () => openSheet('choose'),
    blocked: tooFew
  },
  {
    id: 'choose.all',
    title: 'Choose all nodes',
    keywords: 'select',
    group: 'Nodes',
    keys: ['ctrl+a'],
    run: chooseAll,
    blocked: tooFew
  },
  {
    id: 'choose.third',
    title: 'Choose every third node',
    keywords: 'select',
    group: 'Nodes',
    run: (state) => choose(everyNth(ringIds(state), 3, state.selection?.kind === 'node' ? state.selection.id : null)),
    blocked: tooFew
  },
  {
    id: 'choose.others',
    title: 'Choose the other nodes instead',
    keywords: 'select invert selection',
    group: 'Nodes',
    run: chooseOthers,
    blocked: tooFew
  },
  {
    id: 'choose.none',
    title: 'Deselect the chosen nodes',
    keywords: 'clear selection unselect',
    group: 'Nodes',
    run: clearChoice,
    blocked: (state) => (state.chosen.size === 0 ? 'No nodes are chosen.' : null)
  }
]
