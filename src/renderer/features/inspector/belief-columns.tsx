/** Column widths shared by all pointer tables, so that they line up. */
export const BeliefColumns = () => (
  <colgroup>
    <col className="belief-name" />
    <col className="belief-believes" />
    <col />
  </colgroup>
)
