import { shownInstead, useWindow } from '../state/window/lab'

/** Warns that a dialog acts on the live ring while the window shows another. `lead` begins the sentence. */
export function LiveRingNote({ lead }: { lead: string }) {
  const shown = useWindow(shownInstead)
  return shown === null ? null : <p className="dialog-text tone-warn">{`${lead} the live ring, not ${shown}.`}</p>
}
