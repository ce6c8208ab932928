/** The message that a second instance sends to the running app. */

export interface HandOver {
  /** The snapshot to open and the link to follow. */
  file: string | null
  link: string | null
}

/**
 * Encodes the message as base64. In transit it is truncated at a zero byte, and text with any character beyond Latin-1
 * is sent as two bytes per character, so each space or digit would contain one.
 */
export function packed({ file, link }: HandOver): { handOver: string } {
  return { handOver: Buffer.from(JSON.stringify({ file, link })).toString('base64') }
}

/** Decodes the result of `packed`. Anything else gives no file and no link. */
export function unpacked(data: unknown): HandOver {
  const found = (data as { handOver?: unknown } | null | undefined)?.handOver
  try {
    const { file, link } = JSON.parse(Buffer.from(String(found), 'base64').toString()) as Record<string, unknown>
    return { file: typeof file === 'string' ? file : null, link: typeof link === 'string' ? link : null }
  } catch {
    return { file: null, link: null }
  }
}
