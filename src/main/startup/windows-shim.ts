/**
 * npm's torus-lab.cmd runs a bare `node`, and cmd.exe searches the current folder first, so a student's node.py or
 * node.exe would start instead (npm/cmd-shim#71). The repaired file searches only the PATH.
 */
import { readFileSync, writeFileSync } from 'node:fs'

/** Leaves any other file unchanged. */
export function repairShim(path: string): void {
  try {
    const text = readFileSync(path, 'latin1')
    const repaired = text.replace('SET "_prog=node"', () => 'FOR %%I IN (node.exe) DO SET "_prog=%%~$PATH:I"')
    if (repaired !== text) writeFileSync(path, repaired, 'latin1')
  } catch {
    // The lab was not installed with npm, or its folder is read-only.
  }
}
