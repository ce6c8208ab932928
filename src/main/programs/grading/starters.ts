/** Recognizes an unchanged starter of any release. */
import { createHash } from 'node:crypto'

/**
 * The fingerprints of node.py, node.mjs and node.go. Students keep old starters, so a released line is never removed. A
 * test fails until a changed starter has been added.
 */
const FINGERPRINTS = new Set([
  // 0.3.0 to 0.5.0
  '7882a33c9775f0ba',
  '5ba3de34a1adc097',
  '9bf3f30738e478a6',
  // 0.6.0
  '4a0a285d89658f6f',
  '24c4a968c80bc718',
  'c9f6ae5ddffdf69f',
  // 0.7.0, with the same node.go
  '8ab515e64ab53f71',
  'de9b77b6b4c4940d'
])

/** Removes the lines that are comments, and Python's docstrings. */
export const withoutComments = (source: string): string =>
  source.replaceAll(/^[ \t]*(?:"""[^]*?"""|(?:#|\/\/).*)/gm, '')

/** Ignores comments and white space, because `starter` adapts the header to the system, and editors change line endings. */
export function fingerprintOf(source: string): string {
  const code = withoutComments(source.replace(/^\ufeff/, '')).replaceAll(/\s/g, '')
  return createHash('sha256').update(code).digest('hex').slice(0, 16)
}

export const isStarter = (source: string): boolean => FINGERPRINTS.has(fingerprintOf(source))
