/** Files that the bundler imports as strings. */
declare module '*.jsonc?raw' {
  const text: string
  export { text as default }
}
