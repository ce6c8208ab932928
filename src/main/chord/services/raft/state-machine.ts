/**
 * What a group keeps by its log: settings under `config/`, and services under `service/`, which are gone when nobody names them
 * anew. Each member applies the same entries and has the same: nothing here looks at a clock.
 */

/** A name with its value. `setAt` is the entry that set it. */
export interface Item {
  readonly name: string
  readonly value: string
  /** How long it stays unless it is set anew, ms; 0 for ever. The leader counts, and ends it by an entry. */
  readonly ttlMs: number
  readonly setAt: number
}

/** In order of names. */
export type Registry = readonly Item[]

export type RegistryEntry =
  | { readonly kind: 'set'; readonly name: string; readonly value: string; readonly ttlMs: number }
  /** `setAt`: only what that entry set, for it may have been set anew meanwhile; 0 for whatever is there. */
  | { readonly kind: 'delete'; readonly name: string; readonly setAt: number }

/** The registry after the entry at `index`. Entries of other kinds leave it as it is. */
export function applied(registry: Registry, entry: RegistryEntry | { readonly kind: string }, index: number): Registry {
  if (!isRegistryEntry(entry)) return registry
  const { name } = entry
  if (entry.kind === 'delete')
    return registry.filter((one) => one.name !== name || (entry.setAt !== 0 && entry.setAt !== one.setAt))
  const item: Item = { name, value: entry.value, ttlMs: entry.ttlMs, setAt: index }
  const at = registry.findIndex((one) => one.name >= name)
  if (at < 0) return [...registry, item]
  return [...registry.slice(0, at), item, ...registry.slice(registry[at]?.name === name ? at + 1 : at)]
}

/** The item of this name; for a name that ends in a slash, all whose names begin so. */
export function found(registry: Registry, name: string): Registry {
  return registry.filter((one) => (name.endsWith('/') ? one.name.startsWith(name) : one.name === name))
}

function isRegistryEntry(entry: { readonly kind: string }): entry is RegistryEntry {
  return entry.kind === 'set' || entry.kind === 'delete'
}
