import type { Locator } from '@playwright/test'

/** Drops a file with this name and content on an element. */
export function dropFile(target: Locator, name: string, content: string | Buffer): Promise<void> {
  return target.evaluate(
    (element, file) => {
      const dataTransfer = new DataTransfer()
      dataTransfer.items.add(
        new File([typeof file.content === 'string' ? file.content : new Uint8Array(file.content)], file.name)
      )
      element.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }))
    },
    { name, content: typeof content === 'string' ? content : [...content] }
  )
}
