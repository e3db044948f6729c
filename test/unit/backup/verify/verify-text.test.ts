import { expect, test } from 'vitest'
import { formatVerification } from '../../../../src/backup/verify/verify-text.ts'

test('a failed drill of etcd does not count as one of the znodes that are shown', () => {
  const differences = [{ path: '/a', observed: 'data 1', expected: '2' }]
  const finding = (object: string) => ({ object, fault: 'differs', observed: 'one', expected: 'another' })
  const result = { findings: [finding('zookeeper'), finding('etcd')], drilled: { differences, differing: 6 } }

  expect(formatVerification(result as never)).toMatch(/\nand 5 znodes more$/)
})
