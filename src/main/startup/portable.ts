import { name } from '../../../package.json'

/**
 * In the portable app, makes the folder of its `exe` the working directory. The launcher starts the app in a temporary
 * folder and deletes that on exit, with every file that was saved under a relative path.
 */
export function enterPortableFolder(): void {
  const { PORTABLE_EXECUTABLE_DIR: folder, PORTABLE_EXECUTABLE_APP_FILENAME: app = name } = process.env
  // Another portable app, such as a terminal, passes its own variables to every program that it starts.
  if (!folder || app !== name) return
  // A child process must stay where it is started: `grade` starts one in each submission's folder.
  delete process.env['PORTABLE_EXECUTABLE_DIR']
  process.chdir(folder)
}
