/**
 * Lets the browser translate the page. A translator replaces text nodes with its own, while React holds on to the
 * originals: it would throw when it removes one, and update text that is no longer shown. So the originals are put back
 * as soon as React uses one, and the translator then translates them again.
 */

/** Ids, keys, code and the names of keyboard keys. */
const UNTRANSLATED = '.mono, .ring-svg, .kbd, .message-list, .finger-table td, code, pre, textarea'

/** The text nodes that left one element together, and the nodes that came in their place. */
interface Replacement {
  parent: Node
  originals: { text: Text; record: MutationRecord }[]
  substitutes: Set<Node>
}

const replacements = new WeakMap<Node, Replacement>()

/** Call it once, before the first render. */
export function supportTranslation(): void {
  const updates = new MutationObserver((records) => records.forEach(({ target }) => restore(target)))
  const note = (records: MutationRecord[]): void => {
    records.forEach(({ addedNodes }) => addedNodes.forEach(excludeFromTranslation))
    for (const replacement of replacementsIn(records))
      for (const { text } of replacement.originals) {
        replacements.set(text, replacement)
        updates.observe(text, { characterData: true })
      }
  }
  const changes = new MutationObserver(note)
  changes.observe(document.body, { childList: true, subtree: true })

  /** The child of `parent` that is or contains `node`; null if there is none. */
  const childFor = (parent: Node, node: Node): Node | null => {
    if (node.parentNode === parent) return node
    note(changes.takeRecords())
    restore(node)
    return [...parent.childNodes].find((child) => child.contains(node)) ?? null
  }
  const { removeChild, insertBefore } = Node.prototype
  Node.prototype.removeChild = function <T extends Node>(this: Node, child: T): T {
    childFor(this, child)
    if (child.parentNode !== null) removeChild.call(child.parentNode, child)
    return child
  }
  Node.prototype.insertBefore = function <T extends Node>(this: Node, node: T, next: Node | null): T {
    insertBefore.call(this, node, next ? childFor(this, next) : null)
    return node
  }
}

function excludeFromTranslation(node: Node): void {
  if (!(node instanceof HTMLElement || node instanceof SVGSVGElement)) return
  if (node.matches(UNTRANSLATED)) node.setAttribute('translate', 'no')
  for (const inner of node.querySelectorAll(UNTRANSLATED)) inner.setAttribute('translate', 'no')
}

/** React's own replacements are among these, but it never uses a node again after removing it. */
function replacementsIn(records: readonly MutationRecord[]): Replacement[] {
  const byParent = new Map<Node, Replacement>()
  for (const record of records) {
    const parent = record.target
    const found = byParent.get(parent) ?? { parent, originals: [], substitutes: new Set<Node>() }
    byParent.set(parent, found)
    for (const node of record.removedNodes)
      if (node instanceof Text && node.parentNode === null) found.originals.push({ text: node, record })
    // Chrome and Edge wrap translated text in <font>.
    for (const node of record.addedNodes)
      if (node instanceof Text || node.nodeName === 'FONT') found.substitutes.add(node)
  }
  return [...byParent.values()].filter(({ substitutes }) => substitutes.size > 0)
}

/** If a translator replaced `node`, undoes that for it and its siblings. */
function restore(node: Node): void {
  const replacement = replacements.get(node)
  if (replacement === undefined) return
  const { parent, originals, substitutes } = replacement
  for (const { text } of originals) replacements.delete(text)
  const isChild = (other: Node | null | undefined): other is Node => other?.parentNode === parent
  // Last first, so that each text finds the sibling that followed it.
  for (const record of new Set(originals.map((original) => original.record).toReversed())) {
    const next = [record.nextSibling, record.addedNodes[0], record.previousSibling].find(isChild) ?? null
    for (const original of originals) if (original.record === record) parent.insertBefore(original.text, next)
  }
  for (const substitute of substitutes) if (isChild(substitute)) parent.removeChild(substitute)
}
