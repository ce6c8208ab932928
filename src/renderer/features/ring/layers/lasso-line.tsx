import { lassoPath, useLassoLine } from '../../../actions/lasso'

/** The line that is being drawn around nodes. */
export function LassoLine() {
  const line = useLassoLine()
  return line === null ? null : <path className="ring-lasso" d={`${lassoPath(line)}Z`} data-testid="lasso" />
}
