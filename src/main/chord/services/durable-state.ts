/** Small texts by name that outlive a node's process. */
import type { DurableState } from '../ports'

/** In memory, and wherever `keep` puts them as well. */
export class MemoryDurableState implements DurableState {
  readonly disk: string
  readonly #texts: Map<string, string>
  readonly #keep: DurableState['write']

  constructor(disk: string, texts: ReadonlyMap<string, string> = new Map(), keep: DurableState['write'] = () => null) {
    this.disk = disk
    this.#texts = new Map(texts)
    this.#keep = keep
  }

  read(name: string): string | null {
    return this.#texts.get(name) ?? null
  }

  write(name: string, text: string): Promise<void> | null {
    this.#texts.set(name, text)
    return this.#keep(name, text)
  }
}
