/** Sets the window's size classes and the theme on <html>, for the style sheets. */
import { useEffect, useState } from 'react'
import { useMedia, useReducedMotion } from '../ring/use-media'
import { isPast, shallowEqual, usePreference, useWindow } from '../state/lab'

export type WidthClass = 'full' | 'medium' | 'narrow'

export interface Viewport {
  width: WidthClass
  height: 'tall' | 'short'
  /** Wide enough for a panel on each side without moving the ring. */
  isWide: boolean
  /** Width of a side panel, px. */
  side: number
}

/** The size classes for a window of this size. */
export function viewportOf(width: number, height: number): Viewport {
  return {
    width: width >= 1280 ? 'full' : width >= 1100 ? 'medium' : 'narrow',
    height: height >= 800 ? 'tall' : 'short',
    isWide: width >= 1440,
    side: width >= 1280 ? 320 : width >= 1100 ? 304 : 288
  }
}

/** Tracks the window's size classes and mirrors them on <html>. */
export function useViewport(): Viewport {
  const [viewport, setViewport] = useState(() => viewportOf(innerWidth, innerHeight))
  useEffect(() => {
    const onResize = () =>
      setViewport((before) => {
        const next = viewportOf(innerWidth, innerHeight)
        return shallowEqual(before, next) ? before : next
      })
    addEventListener('resize', onResize)
    onResize()
    return () => removeEventListener('resize', onResize)
  }, [])
  useEffect(() => {
    const { dataset } = document.documentElement
    dataset.width = viewport.width
    dataset.height = viewport.height
    document.documentElement.style.setProperty('--side', `${viewport.side}px`)
  }, [viewport])
  return viewport
}

/** Sets the theme, motion, view and drawer height on <html>. */
export function useRootStyle(): void {
  const theme = usePreference('theme')
  const isLight = useMedia('(prefers-color-scheme: light)')
  const resolvedTheme = theme === 'system' ? (isLight ? 'light' : 'dark') : theme
  const motion = useReducedMotion() ? 'reduced' : 'full'
  const view = useWindow(isPast) ? 'past' : 'live'
  const drawer = usePreference('drawerHeight')
  useEffect(() => {
    Object.assign(document.documentElement.dataset, { theme: resolvedTheme, motion, view })
  }, [resolvedTheme, motion, view])
  useEffect(() => {
    const { style } = document.documentElement
    if (drawer === null) style.removeProperty('--drawer-height')
    else style.setProperty('--drawer-height', `${drawer}px`)
  }, [drawer])
}
