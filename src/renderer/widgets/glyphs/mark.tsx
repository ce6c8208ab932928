/** The logo: a node joining a ring. */
export function Mark() {
  return (
    <svg width={18} height={18} viewBox="0 0 18 18" aria-hidden="true">
      <path
        d="M10.6 2.2A7 7 0 1 0 15.8 7.4"
        fill="none"
        stroke="currentColor"
        strokeWidth={1.6}
        strokeLinecap="round"
      />
      <circle cx={14} cy={4} r={3} fill="var(--accent)" />
    </svg>
  )
}
