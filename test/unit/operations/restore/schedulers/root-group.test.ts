// Copying an app between root groups, judged by the lab's own codec and by what a real Marathon has written.
import { expect, test } from 'vitest'
import { copyAppToRootGroup } from '../../../../../src/cluster/dcos/root-group.ts'
import { decodeRootGroup, encodeRootGroup } from '../../../../lab/services/marathon-root-group.ts'
import { defined, recordedTree } from '../volumes/recorded.ts'

const root = '/marathon/state/group/2/root'
const [empty, full] = [defined(recordedTree[`${root}/1970-01-01T00:00:00Z`]), defined(recordedTree[root])]

function copy(target: Buffer, safeId: string): Buffer {
  const result = copyAppToRootGroup(target, full, safeId)
  if (typeof result === 'string') throw new Error(result)
  return result.data
}

const sorted = (data: Buffer) =>
  Object.values(decodeRootGroup(data)).map(list => list.toSorted((a, b) => a.id.localeCompare(b.id)))

test('copying every app and pod into an empty root group makes the same apps, versions, groups and roles', () => {
  const safeIds = decodeRootGroup(full).references.map(({ id }) => id.slice(1).replaceAll('/', '_'))

  expect(sorted(safeIds.reduce(copy, empty))).toEqual(sorted(full))
})

test('an app brings only its own groups, and a second copy changes no byte', () => {
  const once = copy(empty, 'data_eu_billing_ledger')

  expect(sorted(once).map(list => list.map(({ id }) => id))).toEqual([
    ['/data/eu/billing/ledger'],
    ['/data', '/data/eu', '/data/eu/billing'],
  ])
  expect(copy(once, 'data_eu_billing_ledger')).toBe(once)
  expect(copy(full, 'data_queue')).toBe(full)
})

test('an app that the backup lacks, or whose id is a group now, is not copied', () => {
  const withGroup = encodeRootGroup(
    { apps: [], groups: [{ id: '/toplevel', enforceRole: false, dependencies: [] }] },
    'v',
  )

  expect(() => copy(empty, 'data_none')).toThrow('not-in-source')
  expect(() => copy(withGroup, 'toplevel')).toThrow('id-is-taken')
})
