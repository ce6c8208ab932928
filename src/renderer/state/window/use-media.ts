import { type RefObject, useEffect, useLayoutEffect, useState } from 'react'
import { usePreference } from './lab'

/** Whether a media query currently matches. */
export function useMedia(query: string): boolean {
  const [holds, setHolds] = useState(() => matchMedia(query).matches)
  useEffect(() => {
    const media = matchMedia(query)
    const read = (): void => setHolds(media.matches)
    read()
    media.addEventListener('change', read)
    return () => media.removeEventListener('change', read)
  }, [query])
  return holds
}

/** Whether the user prefers reduced motion, in the lab's preferences or the system's. */
export function useReducedMotion(): boolean {
  const motion = usePreference('motion')
  const system = useMedia('(prefers-reduced-motion: reduce)')
  return motion === 'system' ? system : motion === 'reduced'
}

export interface Size {
  width: number
  height: number
}

/** Size of an element in whole CSS pixels, before any transform; null until it is laid out. */
export function useSize(target: RefObject<HTMLElement | null>): Size | null {
  const [size, setSize] = useState<Size | null>(null)
  useLayoutEffect(() => {
    const element = target.current
    if (element === null) return
    const read = (): void => {
      const next = { width: element.offsetWidth, height: element.offsetHeight }
      setSize((before) => (before?.width === next.width && before.height === next.height ? before : next))
    }
    read()
    const observer = new ResizeObserver(read)
    observer.observe(element)
    return () => observer.disconnect()
  }, [target])
  return size
}

/** The device pixel ratio, which can change when the window moves to another screen. */
export function usePixelRatio(): number {
  const [ratio, setRatio] = useState(() => devicePixelRatio)
  useEffect(() => {
    const media = matchMedia(`(resolution: ${ratio}dppx)`)
    const read = (): void => setRatio(devicePixelRatio)
    media.addEventListener('change', read)
    return () => media.removeEventListener('change', read)
  }, [ratio])
  return ratio
}
