// Which nodes `dcosctl node exec` means, and what it makes of their answers.
import { expect, test } from 'vitest'
import type { Host, RunScriptOptions } from '../../../../src/clients/ssh/host.ts'
import { resolveNodeSelection } from '../../../../src/operations/nodes/choose-nodes.ts'
import { execOnNodes, exitCodeForFailedNodes, type NodeExecResult } from '../../../../src/operations/nodes/exec.ts'
import { formatExecFailures, prefixLinesWithNode } from '../../../../src/operations/nodes/exec-text.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

test('nodes are named by name or address, each once', async () => {
  const { ctx } = fakeContext()

  expect(await resolveNodeSelection(ctx, { names: ['a2', 'm1', '127.0.0.22'] })).toEqual(['a2', 'm1'])
  expect(await resolveNodeSelection(ctx, { names: ['m3'], masters: true })).toEqual(['m3', 'm1', 'm2'])
  expect(await resolveNodeSelection(ctx, { names: [], agents: true })).toEqual(['a1', 'a2', 'a3'])
})

test('masters and agents of the cluster file are found without a Mesos leader', async () => {
  const fake = fakeContext()
  for (const name of fake.masters) fake.node(name).faults.mesos = 'closed'

  expect(await resolveNodeSelection(fake.ctx, { names: ['m1', 'a1'] })).toEqual(['m1', 'a1'])
  await expect(resolveNodeSelection(fake.ctx, { names: [], agents: true })).rejects.toThrow('no Mesos master leads')
})

test('no node, and one that is not there, are refused', async () => {
  const { ctx } = fakeContext()

  await expect(resolveNodeSelection(ctx, { names: [] })).rejects.toMatchObject({ code: 'USAGE' })
  await expect(resolveNodeSelection(ctx, { names: ['a9'] })).rejects.toThrow('There is no node a9 in orchard.')
})

/** Hosts whose answer is the exit code in their name. */
function hostsThatExit(asked: RunScriptOptions[] = []) {
  const host = (name: string): Pick<Host, 'run'> => ({
    async run(_script, options) {
      asked.push(options)
      return { exit: Number(name.slice(1)), stdout: 'up\n', stderr: '' }
    },
  })
  return { hosts: { ...fakeContext().ctx.hosts, host: async (name: string) => ({ ...(await any()), ...host(name) }) } }
}
const any = () => fakeContext().ctx.hosts.host('m1')

const order = { command: ['uptime', '-p'], runAs: 'login', timeoutSeconds: 60 } as const

test('a command runs as the login user unless root is asked for, with a time limit on the node', async () => {
  const asked: RunScriptOptions[] = []

  await execOnNodes(hostsThatExit(asked), ['n0'], order, () => {})
  await execOnNodes(hostsThatExit(asked), ['n0'], { ...order, runAs: 'root' }, () => {})

  expect(asked).toMatchObject([
    { runAs: 'login', variables: { timeoutSeconds: 60 }, args: ['uptime', '-p'] },
    { runAs: 'root' },
  ])
})

test('failures are counted in the exit code, and named', async () => {
  const told: NodeExecResult[] = []
  const results = await execOnNodes(hostsThatExit(), ['n0', 'n3', 'n1'], order, one => told.push(one))

  expect(told).toHaveLength(3)
  expect(formatExecFailures(results)).toBe('Failed on 2 of 3 nodes: n3 (exit 3); n1 (exit 1).')
  expect([0, 2, 5000].map(exitCodeForFailedNodes)).toEqual([0, 202, 254])
})

test('a node that can not be reached is a failure of its own', async () => {
  const fake = fakeContext()
  fake.node('m2').reachable = false

  const results = await execOnNodes(fake.ctx, ['m2'], order, () => {})

  expect(formatExecFailures(results)).toMatch(/^Failed on 1 of 1 nodes: m2 \(m2 can't be reached/)
})

test('each line of output begins with its node', () => {
  expect(prefixLinesWithNode('m1', 'a\n\nb\n')).toBe('m1: a\nm1: \nm1: b\n')
  expect(prefixLinesWithNode('m1', 'no end')).toBe('m1: no end\n')
  expect(prefixLinesWithNode('m1', '')).toBe('')
})
