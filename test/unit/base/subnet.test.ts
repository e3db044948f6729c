import { expect, test } from 'vitest'
import { isInSubnet } from '../../../src/base/subnet.ts'

test.for([
  ['10.1.2.3', '10.0.0.0/8', true],
  ['11.1.2.3', '10.0.0.0/8', false],
  ['10.1.2.3', '10.1.2.3', true],
  ['10.1.2.4', '10.1.2.3', false],
  ['fd00::1', 'fd00::/8', true],
  ['fe80::1', 'fd00::/8', false],
  ['fd00::1', '0.0.0.0/0', undefined],
  ['10.1.2.3', '::/0', undefined],
  ['10.1.2.3', '10.0.0.0/33', undefined],
  ['10.1.2.3', '10.0.0.0/255.0.255.0', undefined],
  ['10.1.2.3', null, undefined],
  ['host', 'cafe', undefined],
] as const)('%s in %s: %s', ([address, cidr, expected]) => {
  expect(isInSubnet(address, cidr)).toBe(expected)
})
