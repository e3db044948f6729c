// Which steps between versions need an acceptance, and which way dcosctl advises.
import { expect, test } from 'vitest'
import { checkVersionStep } from '../../../../src/operations/members/upgrade-path.ts'

test.each([
  ['3.4.6', '3.4.14'],
  ['3.4.14', '3.5.10'],
  ['3.5.10', '3.6.4'],
  ['3.5.10', '3.8.6'],
  ['3.7.2', '3.8.6'],
  ['3.8.0', '3.9.5'],
  ['3.9.5', '3.10.0'],
  ['3.8.8', '3.9.7'],
  ['3.8.6', '3.9.5'],
  // Later releases of a line have its fixes.
  ['3.8.8', '3.9.12'],
  ['3.11.0', '3.11.1'],
  // The running release has the same bugs.
  ['3.8.0', '3.8.4'],
  ['3.7.2', '3.8.4'],
])('%s to %s needs no acceptance', (from, to) => {
  expect(checkVersionStep(from, to)).toEqual([])
})

test.each([
  ['3.4.14', '3.9.5', 'first upgrade to 3.5.10; then to the newest 3.8, at least 3.8.8'],
  ['3.5.7', '3.8.6', 'first upgrade to 3.6.4; then to 3.7.2'],
  ['3.6.4', '3.8.6', 'first upgrade to 3.7.2'],
  ['3.4.5', '3.5.10', 'first upgrade to 3.4.14'],
  ['3.8.8', '3.10.0', 'first upgrade to the newest 3.9, at least 3.9.7'],
])('%s to %s is a skip that must be accepted', (from, to, advice) => {
  expect(checkVersionStep(from, to)).toMatchObject([
    { name: 'undocumented-path', extent: [`${from} to ${to}`], ways: [advice] },
  ])
})

test.each([
  ['3.8.6', '3.9.3', 'go to the newest 3.9, at least 3.9.7'],
  ['3.8.6', '3.9.2', 'ZOOKEEPER-4846'],
  ['3.4.14', '3.5.6', 'go to the newest 3.8, at least 3.8.8'],
  // The running release has a security fix that the newer line got only later.
  ['3.8.8', '3.9.6', 'CVE-2026-115448'],
  ['3.8.7', '3.9.5', 'CVE-2026-79993'],
])('%s to %s brings a known bug, which must be accepted by name', (from, to, message) => {
  expect(checkVersionStep(from, to)).toMatchObject([
    { name: 'known-bug', description: expect.stringContaining(message) },
  ])
})

test('a downgrade is refused, whatever is accepted', () => {
  expect(() => checkVersionStep('3.9.5', '3.8.6')).toThrow('3.8.6 is older than 3.9.5')
})

test.each([
  ['3.10.0', '3.11.0', []],
  ['3.9.7', '4.0.0', ['first upgrade to the newest 3.10, at least 3.10.0']],
])('of %s to %s, dcosctl says that it does not know the line', (from, to, ways) => {
  expect(checkVersionStep(from, to)).toMatchObject([
    {
      name: 'undocumented-path',
      description: expect.stringContaining('is not known to this dcosctl'),
      ways: [...ways, expect.stringContaining('update dcosctl')],
    },
  ])
})
