import { expect, it } from 'vitest'
import { SECRET_KEY, takeSecret } from './secret'

/** Notes what the address bar is told. */
function bar() {
  const told: string[] = []
  return {
    told,
    replaceState: (_state: unknown, _unused: string, url?: string | URL | null) => void told.push(String(url))
  }
}

const page = (hash: string) => ({ hash, pathname: '/', search: '' })

it('comes out of the address, which forgets it, and stays for the next load', () => {
  const kept = new Map<string, string>()
  const storage = {
    getItem: (key: string) => kept.get(key) ?? null,
    setItem: (key: string, value: string) => void kept.set(key, value)
  }
  const history = bar()
  expect(takeSecret(page('#door=s3cret'), history, storage)).toBe('s3cret')
  expect(history.told).toEqual(['/'])
  expect(kept.get(SECRET_KEY)).toBe('s3cret')
  expect(takeSecret(page('#/node/4f'), history, storage)).toBe('s3cret')
  expect(history.told).toEqual(['/'])
})

it('is used where nothing can be kept, and is empty where there is none', () => {
  const full = {
    getItem: () => {
      throw new Error('forbidden')
    },
    setItem: () => {
      throw new Error('full')
    }
  }
  expect(takeSecret(page('#door=s3cret'), bar(), full)).toBe('s3cret')
  expect(takeSecret(page(''), bar(), full)).toBe('')
  expect(takeSecret(page(''), bar(), null)).toBe('')
})
