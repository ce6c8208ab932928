/** What a second start hands to the lab that runs already. */

export interface HandOver {
  /** The snapshot to open, and the link to follow. */
  file: string | null
  link: string | null
}

/**
 * Packs it as base64: on its way the message is cut at each zero byte, and a text with a letter beyond Latin-1 is sent in
 * two bytes a letter, of which every second one of a space or a digit is zero.
 */
export function packed({ file, link }: HandOver): { said: string } {
  return { said: Buffer.from(JSON.stringify({ file, link })).toString('base64') }
}

/** What `packed` made; nothing of anything else. */
export function unpacked(data: unknown): HandOver {
  const found = (data as { said?: unknown } | null | undefined)?.said
  try {
    const { file, link } = JSON.parse(Buffer.from(String(found), 'base64').toString()) as Record<string, unknown>
    return { file: typeof file === 'string' ? file : null, link: typeof link === 'string' ? link : null }
  } catch {
    return { file: null, link: null }
  }
}
