import { RotateCw, Trash2, Unplug } from 'lucide-react'
import type { ReactNode } from 'react'
import type { NodeView } from '../../../shared/model/types'
import { isShortcutTarget, meets, type NodeNeed } from '../../actions/commands/command'
import { NodeGlyph } from '../../widgets/glyphs/node-glyph'
import {
  crashNode,
  declareGone,
  forgetNode,
  hangNode,
  isFolderAwaited,
  leaveNode,
  restartNode,
  resumeNode
} from '../../actions/lab'
import { useLab, useReadOnlyReason, useWindow } from '../../state/window/lab'
import { stateWord } from '../../state/text/node-status'
import { isProgramNode } from '../../state/model/program-node'

interface Action {
  verb: string
  key: string
  need: NodeNeed
  icon: ReactNode
  why: string
  act: (id: string) => unknown
}

const CRASH: Action = {
  verb: 'Crash',
  key: 'X',
  need: 'live',
  icon: <NodeGlyph status="crashed" size={12} />,
  why: 'stops at once and loses its memory',
  act: crashNode
}
const HANG: Action = {
  verb: 'Hang',
  key: 'H',
  need: 'running',
  icon: <NodeGlyph status="hung" size={12} tone="" />,
  why: 'accepts requests and never answers',
  act: hangNode
}
const RESUME: Action = { ...HANG, verb: 'Resume', need: 'hung', why: 'answers again', act: resumeNode }
const GONE: Action = {
  verb: 'Declare gone',
  key: '',
  need: 'hung',
  icon: <Unplug size={13} strokeWidth={1.75} />,
  why: 'others serve its range, without the keys that only it holds',
  act: declareGone
}
const FOLDER_GONE: Action = { ...GONE, need: 'gone', why: 'ranges no longer wait for its data folder' }
const LEAVE: Action = {
  verb: 'Leave',
  key: 'V',
  need: 'running',
  icon: <NodeGlyph status="leaving" size={12} tone="" />,
  why: 'hands its keys over, then stops',
  act: leaveNode
}
const RESTART: Action = {
  verb: 'Restart',
  key: 'R',
  need: 'gone',
  icon: <RotateCw size={13} strokeWidth={1.75} />,
  why: 'comes back on its port, empty',
  act: restartNode
}
const RESTART_SAVED: Action = { ...RESTART, why: 'comes back on its port, with the keys saved on disk' }
const RESTART_PROGRAM: Action = { ...RESTART, why: 'starts again with the saved code, empty' }
const FORGET: Action = {
  verb: 'Forget',
  key: '',
  need: 'gone',
  icon: <Trash2 size={13} strokeWidth={1.75} />,
  why: 'removes it from the list',
  act: forgetNode
}

/**
 * The actions to offer for a node in its state. Those that do not apply at the moment are shown disabled. `isAwaited`
 * says whether a range waits for its data folder.
 */
export function actionsOf(node: NodeView, isAwaited: boolean): Action[] {
  if (isProgramNode(node))
    return meets(node, 'gone') ? [RESTART_PROGRAM, FORGET] : [CRASH, node.state === 'hung' ? RESUME : HANG]
  if (meets(node, 'gone')) return [node.kept ? RESTART_SAVED : RESTART, ...(isAwaited ? [FOLDER_GONE] : []), FORGET]
  return node.state === 'hung' ? [CRASH, RESUME, GONE] : [CRASH, HANG, LEAVE]
}

/** The row of action buttons under the tabs. */
export function NodeActions({ node, icons }: { node: NodeView; icons: boolean }) {
  const readOnly = useReadOnlyReason()
  const isAwaited = useLab((lab) => isFolderAwaited(lab, node.id))
  const hasShortcuts = useWindow((state) => isShortcutTarget(state, node.id))
  return (
    <div className="node-actions" role="group" aria-label="Actions on this node">
      {actionsOf(node, isAwaited).map((action) => {
        const fits = meets(node, action.need)
        const reason = readOnly ?? (fits ? null : `not while it is ${stateWord(node, undefined)}`)
        const key = hasShortcuts ? action.key : ''
        return (
          <button
            key={action.verb}
            type="button"
            className="button"
            aria-keyshortcuts={key || undefined}
            title={`${action.verb}: ${reason ?? action.why}${key === '' ? '' : ` (${key})`}`}
            disabled={reason !== null}
            // The first click of a double click has acted, even if the lab has not answered yet.
            onClick={({ detail }) => detail < 2 && void action.act(node.id)}
          >
            {icons ? action.icon : null}
            {action.verb}
          </button>
        )
      })}
    </div>
  )
}
