import { name } from '../../../package.json'

/** Whether this is the portable app. Another one, such as a terminal, passes its variables to every program it starts. */
export function isPortable(): boolean {
  const { PORTABLE_EXECUTABLE_FILE: file, PORTABLE_EXECUTABLE_APP_FILENAME: app = name } = process.env
  return file !== undefined && app === name
}

/**
 * In the portable app, makes the folder of its `exe` the working directory. The launcher starts the app in a temporary
 * folder and deletes that on exit, with every file that was saved under a relative path.
 */
export function enterPortableFolder(): void {
  const folder = process.env['PORTABLE_EXECUTABLE_DIR']
  if (!folder || !isPortable()) return
  // A child process must stay where it is started: `grade` starts one in each submission's folder.
  delete process.env['PORTABLE_EXECUTABLE_DIR']
  process.chdir(folder)
}
