/**
 * Gives each state a short key that equal states share. Most moves reuse most objects of a state, so each object is
 * traversed once and then appears as a number in the keys of its parents.
 */
export class Names {
  readonly #numbers = new Map<string, number>()
  readonly #known = new WeakMap<object, number>()
  readonly #firsts = new Map<number, object>()

  of(part: object): string {
    let text = Array.isArray(part) ? '[' : ''
    for (const [name, value] of Object.entries(part))
      text += typeof value === 'object' && value !== null ? `${name}#${this.#numberOf(value)},` : `${name}:${value},`
    return text
  }

  /** Interns `part`: states that share their parts are faster to key. */
  first<T extends object>(part: T): T {
    const number = this.#numberOf(part)
    const first = this.#firsts.get(number) ?? part
    this.#firsts.set(number, first)
    return first as T
  }

  #numberOf(part: object): number {
    const known = this.#known.get(part)
    if (known !== undefined) return known
    const text = this.of(part)
    const number = this.#numbers.get(text) ?? this.#numbers.size
    this.#numbers.set(text, number)
    this.#known.set(part, number)
    return number
  }
}
