/** Small texts by name that outlive a node's process. */
import type { Cells } from '../ports'

/** In memory, and wherever `keep` puts them as well. */
export class CellTable implements Cells {
  readonly disk: string
  readonly #texts: Map<string, string>
  readonly #keep: Cells['write']

  constructor(disk: string, texts: ReadonlyMap<string, string> = new Map(), keep: Cells['write'] = () => null) {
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
