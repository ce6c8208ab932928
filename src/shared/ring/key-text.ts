/**
 * How keys are displayed and typed. A key with invisible parts, such as a trailing space, is quoted as a JSON string.
 */

/** Characters that are invisible or look like a space, and repeated spaces, which HTML collapses. */
const UNSEEN = /[\p{Cc}\p{Zl}\p{Zp}]|(?![\u200c\u200d])\p{Cf}|(?! )\p{Zs}|(?<= ) /gu

/** The display form of a key; `keyOf` is its inverse. */
export function keyText(key: string): string {
  const isPlain = key.trim() === key && key.search(UNSEEN) < 0 && keyOf(key) === key
  return isPlain ? key : JSON.stringify(key).replaceAll(UNSEEN, escaped)
}

/** Parses a typed key: quoted text as JSON, anything else literally. */
export function keyOf(text: string): string {
  if (!/^".*"$/s.test(text)) return text
  try {
    return JSON.parse(text) as string
  } catch {
    return text
  }
}

const escaped = (sign: string): string =>
  Array.from({ length: sign.length }, (_, at) => `\\u${sign.charCodeAt(at).toString(16).padStart(4, '0')}`).join('')
