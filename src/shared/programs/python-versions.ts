/** The versions of Python that a student's program meets. */

/** The version that the editor runs. A test compares it with Pyodide's. */
export const EDITOR_PYTHON = '3.14'

/** The oldest version that the assignment supports. It is the `python3` of macOS and of RHEL 9, where a teacher may grade. */
export const OLDEST_PYTHON = '3.9'
