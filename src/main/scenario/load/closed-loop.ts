/** Closed-loop clients: each one starts its next request when the previous one has ended. */
export class ClosedLoop {
  #clients: Promise<void>[] = []
  isStopped = false

  /** Runs `count` clients until `stop`. `step` makes request `n` (from 1) of a client; false ends that client. */
  start(count: number, step: (client: number, n: number) => Promise<boolean | void>): void {
    this.#clients = Array.from({ length: count }, async (_, client) => {
      for (let n = 1; !this.isStopped; n++) if ((await step(client, n)) === false) return
    })
  }

  /** Starts no more requests. */
  stop(): void {
    this.isStopped = true
  }

  /** Resolves when every client has ended. */
  ended(): Promise<unknown> {
    return Promise.all(this.#clients)
  }
}
