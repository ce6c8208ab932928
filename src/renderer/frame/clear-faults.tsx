import { Undo2 } from 'lucide-react'
import { command } from '../commands/commands'
import { runCommand } from '../commands/command'
import { useLab, useWindow } from '../state/lab'

/** Takes all faults back at once; there while something is wrong on purpose. */
export function TakeBackButton() {
  const isOn = useLab((lab) => lab.faults.length > 0)
  const isSplit = useLab((lab) => lab.health.sides !== undefined)
  const clear = command('faults.clear')
  const off = useWindow((state) => clear.blocked?.(state) ?? null)
  if (!isOn || off !== null) return null
  return (
    <button
      type="button"
      className="button small acknowledge"
      aria-keyshortcuts="Shift+M"
      title="Take all faults back (Shift M)"
      onClick={() => runCommand(clear)}
    >
      <Undo2 size={14} strokeWidth={2} aria-hidden="true" />
      <span className="acknowledge-word">{isSplit ? 'Heal' : 'Take back'}</span>
    </button>
  )
}
