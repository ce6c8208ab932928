/** Splits a summary at its first ": " or " · ", so that the lead can be emphasized. */
export function splitSummary(summary: string): { lead: string; rest: string } {
  const colon = summary.indexOf(': ')
  const dot = summary.indexOf(' · ')
  const ends = [colon, dot].filter((at) => at >= 0)
  if (ends.length === 0) return { lead: summary, rest: '' }
  const at = Math.min(...ends)
  return { lead: summary.slice(0, at), rest: summary.slice(at) }
}
