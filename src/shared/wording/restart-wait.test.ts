import { expect, test } from 'vitest'
import { ABSENCES } from '../model/restart-waits'
import { restartText } from './restart-wait'

const nodeAt = (address: string) => ({ id: '00', address })

test('the command for a lost folder has what the node needs to accept it', () => {
  const missing = [{ node: nodeAt('c:1'), why: 'down' }] as const
  expect(restartText(missing, 'a:1', { bits: 160 })).toMatch(/Start c:1\. .* run "torus-lab gone c:1 --at a:1"$/)
  expect(restartText(missing, 'a:1', { bits: 8, hasToken: true, hasTls: true })).toMatch(
    `"torus-lab gone c:1 --at a:1 --bits 8 --tls DIR", with an admin's token in TORUS_LAB_RING_TOKEN and an admin's certificate`
  )
})

test('the command survives when the missing nodes are too many to list', () => {
  const missing = Array.from({ length: 300 }, (_, i) => {
    return { node: nodeAt(`torus-${i}.torus.a-long-namespace.svc.cluster.local:7000`), why: ABSENCES[i % 3]! }
  })
  const text = restartText(missing, 'a:1', { bits: 160 })
  expect(text.length).toBeLessThan(1024)
  expect(text).toMatch(/and \d+ more.* --at a:1"$/)
})
