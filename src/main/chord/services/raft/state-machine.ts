/**
 * The replicated state machine: settings under `config/`, and service registrations under `service/`. Either may have a
 * time to live. It is deterministic and never reads a clock, so members that apply the same entries have the same
 * state.
 */

/** A name and its value. `setAt` is the index of the entry that set it. */
export interface Item {
  readonly name: string
  readonly value: string
  /** The time to live unless it is set again; 0 for no expiry. A delete entry ends it (expiry.ts). */
  readonly ttlMs: number
  readonly setAt: number
}

/** Sorted by name. */
export type Registry = readonly Item[]

export type RegistryEntry =
  | { readonly kind: 'set'; readonly name: string; readonly value: string; readonly ttlMs: number }
  /** Deletes the item only if the entry at `setAt` set it, since it may have been renewed; 0 always deletes. */
  | { readonly kind: 'delete'; readonly name: string; readonly setAt: number }

/** Applies the entry at `index`. Entries of other kinds leave the registry unchanged. */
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

/** The item with this name or, if the name ends in a slash, all items with that prefix. */
export function found(registry: Registry, name: string): Registry {
  return registry.filter((one) => (name.endsWith('/') ? one.name.startsWith(name) : one.name === name))
}

function isRegistryEntry(entry: { readonly kind: string }): entry is RegistryEntry {
  return entry.kind === 'set' || entry.kind === 'delete'
}
