/** What the promise brings, or undefined when it takes longer than `boundMs`. */
export async function withTimeout<T>(promise: Promise<T>, boundMs: number): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<undefined>((resolve) => (timer = setTimeout(() => resolve(undefined), boundMs)))
  return Promise.race([promise, late]).finally(() => clearTimeout(timer))
}
