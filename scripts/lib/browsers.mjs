/** The oldest browsers for which the served page and the HTML file are built. */
export const BROWSERS = ['chrome119', 'firefox128', 'safari17.4']
