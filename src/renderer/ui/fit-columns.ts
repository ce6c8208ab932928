/** Chooses the columns of a table that fit a narrow pane, so that it need not scroll sideways. */

const GAP_PX = 8
const PADDING_PX = 24
/** What a column without a minimum width needs to be of use, px. Such a column holds the row's main text. */
const MAIN_TEXT_PX = 140

const minWidthOf = ({ track }: { track: string }): number => Number(/^(?:minmax\()?(\d+)px/.exec(track)?.[1] ?? 0)

/** Drops columns from the right until the rest fit into `width`. The first column and the main text always remain. */
export function fitColumns<C extends { track: string }>(columns: readonly C[], width: number): readonly C[] {
  const shown = [...columns]
  const needed = (): number =>
    shown.reduce((sum, column) => sum + (minWidthOf(column) || MAIN_TEXT_PX) + GAP_PX, PADDING_PX - GAP_PX)
  for (let i = shown.length - 1; i > 0 && needed() > width; i--) if (minWidthOf(shown[i] as C) > 0) shown.splice(i, 1)
  return shown
}
