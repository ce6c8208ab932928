import { Undo2 } from 'lucide-react'
import { bridgesOf } from '../../../shared/model/sides'
import { command } from '../../actions/commands/commands'
import { runCommand } from '../../actions/commands/command'
import { useLab, useWindow } from '../../state/window/lab'
import { keyLabel } from '../../ui/key-label'

/** Clears all faults. Shown only while there are any. */
export function ClearFaultsButton() {
  const isOn = useLab((lab) => lab.faults.length > 0)
  const isPartitioned = useLab((lab) => lab.health.sides !== undefined || bridgesOf(lab).length > 0)
  const clear = command('faults.clear')
  const off = useWindow((state) => clear.blocked?.(state) ?? null)
  if (!isOn || off !== null) return null
  return (
    <button
      type="button"
      className="button small acknowledge presenter-only"
      aria-keyshortcuts="Shift+M"
      title={`Undo all faults (${keyLabel('shift+m')})`}
      onClick={() => runCommand(clear)}
    >
      <Undo2 size={14} strokeWidth={2} aria-hidden="true" />
      <span className="acknowledge-word">{isPartitioned ? 'Heal' : 'Undo'}</span>
    </button>
  )
}
