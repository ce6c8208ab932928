/** Small named strings that survive a node's restart. */
import type { DurableState } from '../ports'

/** Holds the strings in memory, and passes each write on to `persist`. */
export class MemoryDurableState implements DurableState {
  readonly disk: string
  readonly #texts: Map<string, string>
  readonly #persist: DurableState['write']

  constructor(
    disk: string,
    texts: ReadonlyMap<string, string> = new Map(),
    persist: DurableState['write'] = () => null
  ) {
    this.disk = disk
    this.#texts = new Map(texts)
    this.#persist = persist
  }

  read(name: string): string | null {
    return this.#texts.get(name) ?? null
  }

  write(name: string, text: string): Promise<void> | null {
    this.#texts.set(name, text)
    return this.#persist(name, text)
  }
}
