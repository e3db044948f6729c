// The order of a package's versions, the ways between them, and what DC/OS needs.
import { expect, test } from 'vitest'
import {
  findPackageUpgrades,
  findUpgradePath,
  getPackageUpgradeNeedForDcos,
} from '../../../../src/operations/frameworks/package-versions.ts'

test('versions are ordered by their numbers, and a beta comes before its release', () => {
  const all = ['2.9.0-2.4.0', '2.10.0-2.4.0-beta', '1.1.19.1-0.10.1.0', '2.10.0-2.4.0', '2.9.0-2.3.0']

  const { newer } = findPackageUpgrades('2.9.0-2.3.0', new Map(all.map(version => [version, 0])), [])

  expect(newer).toEqual(['2.10.0-2.4.0', '2.10.0-2.4.0-beta', '2.9.0-2.4.0'])
})

const upgrades = (installed: string, releases: Record<string, number>, direct: readonly string[] = []) =>
  findPackageUpgrades(installed, new Map(Object.entries(releases)), direct)

test('a release from before a change of numbering is not newer', () => {
  const kibana = { '4.5.3': 0, '2.0.0-5.5.1': 1, '3.2.0-7.9.3': 1300 }

  expect(upgrades('3.2.0-7.9.3', kibana)).toEqual({ upgradesTo: [], newer: [], unclear: ['4.5.3'] })
  expect(upgrades('2.0.0-5.5.1', kibana).newer).toEqual(['3.2.0-7.9.3'])
  expect(upgrades('4.5.3', kibana)).toMatchObject({ newer: [], unclear: ['3.2.0-7.9.3', '2.0.0-5.5.1'] })
})

test('nor is a late fix of an old line', () => {
  expect(upgrades('1.6.490', { '1.6.490': 29, '1.4.12': 30 }, ['1.4.12'])).toMatchObject({ newer: [], upgradesTo: [] })
})

test('a higher version that the package allows is newer, whatever its repository counts', () => {
  expect(upgrades('2.0', { '2.0': 100, '2.1': 0 }, ['2.1']).upgradesTo).toEqual(['2.1'])
})

test.each([
  [{ 2: ['1'], 3: ['2'], 4: ['3'] }, ['2', '3', '4']],
  [{ 2: ['1'], 3: ['*'], 4: ['3'] }, ['3', '4']],
  [{ 2: ['1'], 4: ['3'] }, []],
  [{ 5: ['1'], 4: ['5'] }, []],
])('with %j, the shortest way up from 1 to 4 is %j', (allowed, steps) => {
  const releases = Object.entries(allowed).map(([version, upgradesFrom]) => ({ version, upgradesFrom }))

  expect(findUpgradePath('1', '4', releases)).toEqual(steps)
})

test.each([
  ['kafka', '2.3.0-1.1.0', '2.2.1', 'yes'],
  ['kafka', '2.4.0-1.1.1', '2.2.1', 'no'],
  ['kafka', '2.10.0-2.4.0', '2.1.1', 'no'],
  ['edgelb', 'v1.1.3', '2.2', 'yes'],
  ['kafka', '2.3.0-1.1.0', '2.1.1', 'unknown'],
  ['kafka', '2.10.0-2.4.0', '2.3.0', 'unknown'],
  ['kafka', '2.10.0-2.4.0', null, 'unknown'],
  ['kafka', 'stub-universe', '2.2.1', 'unknown'],
  ['our-own', '1.0', '2.2.1', 'unknown'],
])('whether %s %s needs an upgrade for DC/OS %s: %s', (name, version, dcos, needsUpgrade) => {
  expect(getPackageUpgradeNeedForDcos(name, version, dcos)).toMatchObject({ needsUpgrade })
})

test('a high version is not called new enough if a sufficient lower one came later', () => {
  expect(getPackageUpgradeNeedForDcos('kibana', '4.5.3', '2.2.1', ['2.7.0-6.8.1'])).toEqual({ needsUpgrade: 'unknown' })
  expect(getPackageUpgradeNeedForDcos('marathon', '1.6.490', '2.2.1', ['1.4.12'])).toEqual({ needsUpgrade: 'no' })
})
