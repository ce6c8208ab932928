/**
 * A short name for each state, the same for equal ones. Most moves leave most of a state as it is, object for object: so each
 * object is looked through once, and stands as a number in the names of those that hold it.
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

  /** The first object that was equal to this one: states that share their parts are named sooner. */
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
