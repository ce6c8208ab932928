/**
 * The DOM event that the desktop app sends before the user quits. The page cancels it if a scenario would be lost.
 * `beforeunload` would also keep the window open when a signal stops the app.
 */
export const QUIT_EVENT = 'torus-lab:quit'
