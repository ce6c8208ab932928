import type { MouseEvent } from 'react'

/**
 * Drops the second click of a double click on a button of a footer. The first has put the next step's button there, which
 * may be the same element or have the same label, and a step that was skipped cannot be shown again.
 */
export function dropSecondClick(event: MouseEvent): void {
  if (event.detail > 1 && (event.target as Element).closest('footer button') !== null) event.stopPropagation()
}
