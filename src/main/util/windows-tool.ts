import { join } from 'node:path'

/**
 * The full path of a program of Windows. Windows searches the working directory for a bare name, and that may be a
 * student's folder, or the Downloads folder of the portable app.
 */
export const windowsTool = (name: string): string => join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', name)
