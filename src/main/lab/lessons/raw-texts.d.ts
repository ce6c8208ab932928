/** Files that the bundler puts in as their text. */
declare module '*.jsonc?raw' {
  const text: string
  export { text as default }
}
