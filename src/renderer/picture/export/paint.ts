/** Converts computed colours to those of SVG 1.1. Inkscape draws any other colour, such as `rgba()`, in black. */

/** `color-mix()` computes to the second form, whose channels run from 0 to 1. */
const COLOUR = /^(rgba?\(|color\(srgb )(.*)\)$/

/** The attributes for a fill or a stroke. The colour's alpha becomes part of the opacity. */
export function paint(name: 'fill' | 'stroke', colour: string, opacity = 1): Record<string, string> {
  const [, form, numbers] = COLOUR.exec(colour) ?? []
  if (numbers === undefined) return { [name]: colour, [`${name}-opacity`]: String(opacity) }
  const [red = 0, green = 0, blue = 0, alpha = 1] = numbers.split(/[ ,/]+/).map(Number)
  const channels = [red, green, blue].map((one) => Math.round(form?.startsWith('rgb') === true ? one : one * 255))
  return {
    [name]: alpha === 0 ? 'none' : `rgb(${channels.join(', ')})`,
    [`${name}-opacity`]: String(Number((alpha * opacity).toFixed(3)))
  }
}
