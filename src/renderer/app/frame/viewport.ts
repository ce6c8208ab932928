/** Sets the window's size classes and the theme on <html>, for the style sheets. */
import { useEffect, useLayoutEffect, useState } from 'react'
import { useMedia, useReducedMotion } from '../../state/window/use-media'
import { isPast, shallowEqual, usePreference, useWindow } from '../../state/window/lab'
import { type Layout, layoutOf, layoutStore } from '../../ui/layout'
import { MIN_RING_STAGE_PX, MIN_RING_PX } from '../../picture/geometry/frame'
import { usePresenting } from '../../state/window/presentation'

export type WidthClass = 'full' | 'medium' | 'narrow'

export interface Viewport {
  layout: Layout
  width: WidthClass
  height: 'tall' | 'short'
  /** Wide enough for a panel on each side without moving the ring. */
  isWide: boolean
  /** Width of a side panel, in the stage's pixels. */
  side: number
  /** Width of each of two side panels, which leave the ring its least size. */
  sideOfTwo: number
  /** How much the stage is magnified. */
  scale: number
}

/**
 * The smallest stage that presentation mode lays out. It magnifies text of 11 px to 24 px at 1440 × 900, and in
 * proportion on other screens.
 */
const PRESENTED = { width: 654, height: 360 }
/** The height of the top and bottom bars, px. */
const BARS_PX = 84
/** Text in the panels grows by this share of the stage's growth. */
const PANEL_GROWTH = 1 / 3

const textScaleOf = (scale: number): number => 1 + (scale - 1) * PANEL_GROWTH

/** The size classes for a window of this size. */
export function viewportOf(width: number, height: number, isPresenting = false): Viewport {
  const fitting = Math.min(width / PRESENTED.width, (height - BARS_PX) / PRESENTED.height)
  const layout = layoutOf(width, height)
  const scale = isPresenting && layout === 'desktop' ? Math.max(1, Math.floor(fitting * 20) / 20) : 1
  const side = (width >= 1280 ? 320 : width >= 1100 ? 304 : 288) * textScaleOf(scale)
  const ring = MIN_RING_PX + (MIN_RING_STAGE_PX - MIN_RING_PX) * scale
  return {
    layout,
    width: layout !== 'desktop' ? 'narrow' : width >= 1280 ? 'full' : width >= 1100 ? 'medium' : 'narrow',
    height: height >= 800 ? 'tall' : 'short',
    isWide: layout === 'desktop' && width / scale >= 1440,
    side: layout === 'desktop' ? side / scale : 0,
    sideOfTwo: layout === 'desktop' ? Math.min(side, Math.floor((width - ring) / 2)) / scale : 0,
    scale
  }
}

/** The size classes for the part of the window that the editor leaves to the lab. */
export function besideEditor(viewport: Viewport): Viewport {
  const side = Math.min(viewport.side, 288)
  return { ...viewport, width: 'narrow', isWide: false, side, sideOfTwo: side }
}

const isTyping = (): boolean => document.activeElement?.matches('input, textarea') ?? false

/** Tracks the window's size classes and mirrors them on <html>. */
export function useViewport(): Viewport {
  const isPresenting = usePresenting()
  const [viewport, setViewport] = useState(() => viewportOf(innerWidth, innerHeight))
  useEffect(() => {
    let width = innerWidth
    const onResize = () => {
      const isSameWidth = width === innerWidth
      width = innerWidth
      setViewport((before) => {
        const next = viewportOf(innerWidth, innerHeight, isPresenting)
        // An on-screen keyboard can make an upright tablet wider than it is tall.
        if (before.layout === 'stacked' && next.layout === 'beside' && isSameWidth && isTyping()) return before
        return shallowEqual(before, next) ? before : next
      })
    }
    addEventListener('resize', onResize)
    onResize()
    return () => removeEventListener('resize', onResize)
  }, [isPresenting])
  useLayoutEffect(() => {
    const { dataset, style } = document.documentElement
    layoutStore.update(() => viewport.layout)
    dataset.layout = viewport.layout
    document.documentElement.toggleAttribute('data-compact', viewport.layout !== 'desktop')
    dataset.width = viewport.width
    dataset.height = viewport.height
    document.documentElement.toggleAttribute('data-presenting', isPresenting)
    style.setProperty('--side', `${Math.round(viewport.side * viewport.scale)}px`)
    style.setProperty('--stage-scale', String(viewport.scale))
    style.setProperty('--text-scale', String(textScaleOf(viewport.scale)))
  }, [viewport, isPresenting])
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
