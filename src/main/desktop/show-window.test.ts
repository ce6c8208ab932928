import { EventEmitter } from 'node:events'
import type { BrowserWindow } from 'electron'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { SHOW_WITHIN_MS, showWhenReady } from './show-window'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

function hiddenWindow(isDestroyed = false) {
  const parts = { webContents: new EventEmitter(), show: vi.fn<() => void>(), isDestroyed: () => isDestroyed }
  const window = Object.assign(new EventEmitter(), parts)
  showWhenReady(window as unknown as BrowserWindow)
  return window
}

const TRIGGERS: Record<string, (window: ReturnType<typeof hiddenWindow>) => unknown> = {
  'its first frame': (window) => window.emit('ready-to-show'),
  'loading, as on Wayland': (window) => window.webContents.emit('did-finish-load'),
  'the timeout': () => vi.advanceTimersByTime(SHOW_WITHIN_MS)
}

test.each(Object.entries(TRIGGERS))('the window is shown once, after %s', (_name, trigger) => {
  const window = hiddenWindow()
  expect(window.show).not.toHaveBeenCalled()
  trigger(window)
  expect(window.show).toHaveBeenCalledOnce()
  for (const later of Object.values(TRIGGERS)) later(window)
  expect(window.show).toHaveBeenCalledOnce()
})

test('a window that has closed is not shown', () => {
  const window = hiddenWindow(true)
  vi.advanceTimersByTime(SHOW_WITHIN_MS)
  expect(window.show).not.toHaveBeenCalled()
})
