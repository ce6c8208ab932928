/** A script that counts frames for `ms` in the page. It is a string because the page has different types. */
export const COUNT_FRAMES = (ms: number): string => `(async () => {
  const startMs = performance.now()
  let frames = 0
  while (performance.now() - startMs < ${ms}) {
    await new Promise((resolve) => requestAnimationFrame(resolve))
    frames++
  }
  return frames
})()`
