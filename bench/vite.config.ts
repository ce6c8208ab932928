import { defineConfig } from 'vite'

// Bundled separately, so that no benchmark code ends up in the app. Packages stay external, as in the app.
export default defineConfig({
  publicDir: false,
  build: {
    ssr: true,
    target: 'node26',
    outDir: 'out/bench',
    sourcemap: true,
    rollupOptions: {
      input: { bench: 'bench/index.ts' },
      external: [/^[a-z@](?!:)/],
      output: { format: 'cjs', entryFileNames: '[name].cjs', chunkFileNames: '[name]-[hash].cjs' }
    }
  }
})
