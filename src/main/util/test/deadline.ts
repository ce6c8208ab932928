/** The deadline of every wait and call in a test that is not about time. It ends a hang, and measures no speed. */
export const TEST_DEADLINE_MS = 60_000
