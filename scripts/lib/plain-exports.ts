/**
 * Vitest exposes each export through a getter on a dictionary object, which V8 cannot inline. This plugin replaces the
 * getters with values once a module has run, so that a call between modules costs about as much as in the bundle.
 */
import type { Plugin } from 'vite'
import { ssrModuleExportsKey } from 'vite/module-runner'

/** Runs at the end of a module, so it must not refer to anything outside itself. */
function flatten(exports: Record<string, unknown>): void {
  for (const [name, value] of Object.entries(exports))
    // A re-export inside an import cycle has no value yet.
    if (value !== undefined) Object.defineProperty(exports, name, { value, writable: true })
  // V8 turns a dictionary into a fast object when lookups use it as a prototype.
  const derived = Object.create(exports) as { probe?: unknown }
  for (let i = 0; i < 20; i++) void derived.probe
}

export const plainExports: Plugin = {
  name: 'plain-exports',
  enforce: 'post',
  transform: {
    // A variable that can be reassigned needs its getter.
    filter: { id: { include: /\/src\/.*\.tsx?$/, exclude: /node_modules/ }, code: { exclude: /^export let /m } },
    handler: (code) => ({ code: `${code}\n;(${flatten.toString()})(${ssrModuleExportsKey})`, map: null })
  }
}
