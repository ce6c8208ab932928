import { defineConfig } from 'vite'

// Bundled separately, so that no test code ends up in the app.
export default defineConfig({
  publicDir: false,
  build: {
    ssr: true,
    target: 'node26',
    outDir: 'out/e2e',
    rollupOptions: {
      input: { 'virtual-lab': 'e2e/harness/virtual-lab.ts' },
      external: [/^[a-z@](?!:)/],
      output: { format: 'cjs', entryFileNames: '[name].cjs', chunkFileNames: '[name]-[hash].cjs' }
    }
  }
})
