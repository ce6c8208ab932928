import { expect, it } from 'vitest'
import { suitsViewer } from './viewer'

it('offers viewers no command that is not listed', () => {
  const ids = ['view.theme', 'time.back', 'view.settings', 'time.fork', 'file.svg', 'node.crash', 'added.tomorrow']
  expect(ids.filter(suitsViewer)).toEqual(['view.theme', 'time.back'])
})
