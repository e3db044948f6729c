// Which changes keep an agent from starting again.
import { expect, test } from 'vitest'
import { findIncompatibleAgentChanges } from '../../../../src/clients/mesos/agent-changes.ts'

const attributes = (was: string, becomes: string, policy: 'equal' | 'additive' = 'additive') =>
  findIncompatibleAgentChanges('attributes', was, becomes, policy)
const resources = (was: string, becomes: string) => findIncompatibleAgentChanges('resources', was, becomes, 'additive')

test('attributes in another order are the same', () => {
  expect(attributes('rack:r1;zone:a', 'zone:a;rack:r1;', 'equal')).toEqual([])
})

test('a changed attribute and one that is gone are refused', () => {
  expect(attributes('rack:r1;zone:a', 'rack:r2')).toEqual([
    'rack is r1 and would become r2',
    'zone is a and would be gone',
  ])
})

test('a new attribute is refused only before Mesos 1.5', () => {
  expect(attributes('rack:r1', 'rack:r1;zone:a')).toEqual([])
  expect(attributes('rack:r1', 'rack:r1;zone:a', 'equal')).toEqual(['zone would be added'])
})

test('a number may grow as a resource, not as an attribute', () => {
  expect(attributes('level:1', 'level:2')).toEqual(['level is 1 and would become 2'])
  expect(resources('cpus:4;mem:2048', 'cpus:8;mem:1024')).toEqual(['mem is 2048 and would become 1024'])
})

test('ports may be added, not taken away', () => {
  expect(resources('ports:[1025-2180, 8182-32000]', 'ports:[1024-32000]')).toEqual([])
  expect(resources('ports:[1025-2180]', 'ports:[1025-2000]')).toHaveLength(1)
})

test('disks are told apart by their folder, as make_disk_resources.py writes them', () => {
  const disk = (value: number, root?: string) => ({
    name: 'disk',
    role: '*',
    type: 'SCALAR',
    scalar: { value },
    ...(root && { disk: { source: { type: 'MOUNT', mount: { root } } } }),
  })
  const was = JSON.stringify([disk(900, '/dcos/volume0'), disk(4000)])

  expect(resources(was, JSON.stringify([disk(4000), disk(900, '/dcos/volume0')]))).toEqual([])
  expect(resources(was, JSON.stringify([disk(4000), disk(800, '/dcos/volume0')]))).toEqual([
    'disk /dcos/volume0 is 900 and would become 800',
  ])
  expect(resources(was, '')).toEqual(['disk /dcos/volume0 is 900 and would be gone', 'disk is 4000 and would be gone'])
})

test('what is the same for Mesos is no change', () => {
  expect(findIncompatibleAgentChanges('resources', 'ports:[1-20]', 'ports:[1-10, 11-20]', 'equal')).toEqual([])
  expect(resources('cpus:4', 'file:///etc/resources.json')).toEqual([])
})

test('resources of different roles are told apart', () => {
  const cpus = (role: string) => ({ name: 'cpus', role, type: 'SCALAR', scalar: { value: 4 } })
  expect(resources(JSON.stringify([cpus('a'), cpus('*')]), JSON.stringify([cpus('*')]))).toEqual([
    'cpus of a is 4 and would be gone',
  ])
})

test('an agent that claims to have endless resources is refused at once', () => {
  expect(() => resources(`ports:[${'1'.repeat(1_000_000)}]`, '')).toThrow('have 1000008 characters')
})
