import { expect, it } from 'vitest'
import { keepPage } from './keep-page'

function denied(url: string, downloadRequest: string | null = null): boolean {
  let listener: ((event: never) => void) | undefined
  keepPage({
    location: { href: 'app://lab/' },
    navigation: { addEventListener: (_type, given) => (listener = given as typeof listener) }
  })
  let prevented = false
  listener?.({
    cancelable: true,
    downloadRequest,
    destination: { url },
    preventDefault: () => (prevented = true)
  } as never)
  return prevented
}

it('blocks navigation to any other origin', () => {
  for (const url of [
    'about:blank',
    'about:srcdoc',
    'data:text/html,x',
    'javascript:1',
    'https://example.com/',
    'app://other/',
    'no address'
  ])
    expect(denied(url), url).toBe(true)
  for (const url of ['app://lab/', 'app://lab/#/node/4f']) expect(denied(url), url).toBe(false)
  expect(denied('blob:app://lab/1', 'ring.svg'), 'a download').toBe(false)
  keepPage({})
})
