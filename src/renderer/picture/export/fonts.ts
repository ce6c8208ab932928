/** Embeds the window's fonts in an SVG file, which cannot load them when it is shown as an image. */
import { base64Of } from '../../state/text/value'

/** The faces of our own texts, by a range of each: ASCII and the symbols. The viewer's fonts draw the rest. */
const OWN_TEXTS = /U\+(0*20-0*7E|2070-207B)\b/i

let embedded: Promise<string> | null = null

/** Loads the faces that the window has not needed yet, because an export measures its texts on the page. */
export async function loadFonts(): Promise<void> {
  const faces = [...document.fonts].filter(({ unicodeRange }) => OWN_TEXTS.test(unicodeRange))
  await Promise.allSettled(faces.map((face) => face.load()))
  await document.fonts.ready
}

/** `svg` with the fonts inside. If they cannot be read, it is returned as it is. */
export async function withFonts(svg: string): Promise<string> {
  try {
    const faces = await (embedded ??= fontFaces())
    return svg.replace(/<\/svg>\s*$/, (end) => `<style>${faces}</style>\n${end}`)
  } catch {
    embedded = null
    return svg
  }
}

/**
 * An image counts as loaded once it has the faces that its first layout asked for. A symbol in the middle of a text is
 * asked for only later, and the image has no text at all until that face arrives. These texts ask for every face at once.
 */
const FACE_PROBES = ['Inter Variable', 'JetBrains Mono Variable']
  .flatMap((family) => ['a', '→'].map((sign) => `<text visibility="hidden" font-family="'${family}'">${sign}</text>`))
  .join('')

/** Like `withFonts`, for an image that is drawn as soon as it has loaded. */
export const withLoadedFonts = (svg: string): Promise<string> =>
  withFonts(svg.replace(/<\/svg>\s*$/, (end) => FACE_PROBES + end))

async function fontFaces(): Promise<string> {
  const faces = [...document.styleSheets].flatMap((sheet) =>
    [...sheet.cssRules].flatMap((rule) =>
      rule instanceof CSSFontFaceRule && OWN_TEXTS.test(rule.style.getPropertyValue('unicode-range'))
        ? [fontFace(rule.style, sheet.href ?? document.baseURI)]
        : []
    )
  )
  return (await Promise.all(faces)).join('')
}

async function fontFace(style: CSSFontFaceRule['style'], base: string): Promise<string> {
  const [, path = ''] = /url\("([^"]+)"\)/.exec(style.getPropertyValue('src')) ?? []
  const url = path.startsWith('data:') ? path : await dataUrl(new URL(path, base))
  const copied = ['font-family', 'font-weight', 'unicode-range'].map(
    (name) => `${name}:${style.getPropertyValue(name)}`
  )
  return `@font-face{${copied.join(';')};src:url(${url})}`
}

async function dataUrl(url: URL): Promise<string> {
  const response = await fetch(url)
  if (!response.ok) throw new Error(`font not found: ${url.href}`)
  const bytes = new Uint8Array(await response.arrayBuffer())
  return `data:font/woff2;base64,${base64Of(bytes)}`
}
