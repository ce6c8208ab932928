/** A key or key combination. Decorative: `aria-keyshortcuts` announces the shortcut. */
export function Kbd({ children }: { children: string }) {
  return (
    <kbd className="kbd" aria-hidden="true">
      {children}
    </kbd>
  )
}
