/** The page with the Python editor, as the desktop app and `serve` provide it. */

/** Its file in the built renderer. The window opens this path, and gets the page on another origin. */
export const EDITOR_PATH = '/python.html'

/** The query of an address that will change, so that what the browser stores for it will be out of reach. */
export const TEMPORARY_ADDRESS = '?temporary'
