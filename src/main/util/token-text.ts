/** Checks a token before it is sent. gRPC and `fetch` quote a header that they reject, and would print the secret. */

/** The token without surrounding white space; null if a header cannot carry it. */
export function trimToken(text: string): string | null {
  const token = text.trim()
  return /^[\x20-\x7e]*$/.test(token) ? token : null
}

/** Why `trimToken` returned null. */
export const INVALID_TOKEN = 'token has a line break or another character that is not printable ASCII'
