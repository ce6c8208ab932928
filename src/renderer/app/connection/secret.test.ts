import { expect, it } from 'vitest'
import { SECRET_KEY, takeSecret } from './secret'

/** Records the URLs written to the address bar. */
function fakeHistory() {
  const urls: string[] = []
  return {
    urls,
    replaceState: (_state: unknown, _unused: string, url?: string | URL | null) => void urls.push(String(url))
  }
}

const page = (hash: string) => ({ hash, pathname: '/', search: '' })

it('takes the secret from the URL, clears it there, and saves it for the next load', () => {
  const saved = new Map<string, string>()
  const storage = {
    getItem: (key: string) => saved.get(key) ?? null,
    setItem: (key: string, value: string) => void saved.set(key, value)
  }
  const history = fakeHistory()
  expect(takeSecret(page('#door=s3cret'), history, storage)).toBe('s3cret')
  expect(history.urls).toEqual(['/'])
  expect(saved.get(SECRET_KEY)).toBe('s3cret')
  expect(takeSecret(page('#/node/4f'), history, storage)).toBe('s3cret')
  expect(history.urls).toEqual(['/'])
})

it('uses the secret even without storage, and returns an empty one if there is none', () => {
  const full = {
    getItem: () => {
      throw new Error('forbidden')
    },
    setItem: () => {
      throw new Error('full')
    }
  }
  expect(takeSecret(page('#door=s3cret'), fakeHistory(), full)).toBe('s3cret')
  expect(takeSecret(page(''), fakeHistory(), full)).toBe('')
  expect(takeSecret(page(''), fakeHistory(), null)).toBe('')
})
