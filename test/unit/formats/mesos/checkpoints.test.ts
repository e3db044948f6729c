import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { HostProbes } from '../../../../src/cluster/next-start/probes.ts'
import { readAgentCheckpoints } from '../../../../src/formats/mesos/checkpoints.ts'
import { formatMesosValue, type MesosValue } from '../../../../src/formats/mesos/values.ts'
import fc from '../../../utils/fast-check.ts'

const archive = readFileSync(new URL('../../../fixtures/mesos/agent-meta/meta.tar.gz', import.meta.url))
const stdout = Buffer.concat([archive, Buffer.from('   0')]).toString('base64')
const meta = await new HostProbes({ run: async () => ({ exit: 0, stdout, stderr: '' }) }).unpack('packCheckpoints', '')

const pathOf = (name: string) =>
  [...meta.files.keys()].find(path => path.endsWith(`/${name}`) && !path.includes('shop_')) ?? ''
const frameworkId = /frameworks\/([^/]+)/.exec(pathOf('task.info'))?.[1] ?? ''
const readWith = (name: string, bytes: Buffer) =>
  readAgentCheckpoints({ ...meta, files: new Map([...meta.files, [pathOf(name), bytes]]) })

describe('the checkpoints of a real agent', () => {
  test('give its identity, its reservations and its executors', () => {
    const { info, reservedResources, damagedFiles, findExecutor } = readAgentCheckpoints(meta)

    const show = (values: Iterable<readonly [string, MesosValue]> = []) =>
      [...values].map(([name, value]) => `${name}:${formatMesosValue(value)}`).join(';')
    expect(info).toMatchObject({ hostname: '10.77.0.21', port: 5051, id: expect.stringMatching(/-S\d$/) })
    expect([info?.resources, info?.attributes, reservedResources].map(show)).toEqual([
      'cpus:4;mem:2048;disk:4096;ports:[31000-31999]',
      'os:linux',
      'cpus:0.25;mem:64',
    ])
    expect(damagedFiles).toEqual([])
    expect(findExecutor(frameworkId, 'job-1')).toEqual({ pid: expect.any(Number), containerizer: 'mesos' })
  })

  test.each(['executor.info', 'task.info', 'forked.pid'])('an empty %s is no damage, but loses the task', name => {
    const { damagedFiles, findExecutor } = readWith(name, Buffer.alloc(0))

    expect([damagedFiles, findExecutor(frameworkId, 'job-1')]).toEqual([[], undefined])
  })

  const messages = ['slave.info', 'framework.info', 'executor.info', 'task.info', 'resources_and_operations.state']
  test.each(messages)('%s is damaged if it is cut off', name => {
    const cut = meta.files.get(pathOf(name))?.subarray(0, -1) ?? Buffer.alloc(0)

    expect(readWith(name, cut).damagedFiles).toEqual([{ path: pathOf(name), isAlwaysFatal: false }])
  })

  test('a status update may be cut off, but not overwritten', () => {
    const updates = meta.files.get(pathOf('task.updates')) ?? Buffer.alloc(0)

    expect(readWith('task.updates', updates.subarray(0, -1)).damagedFiles).toEqual([])
    expect(readWith('task.updates', Buffer.from(updates).fill(0, 4, 40)).damagedFiles).toHaveLength(1)
  })

  test('no changed byte makes the reader throw', async () => {
    const names = fc.constantFrom(...messages, 'task.updates', 'forked.pid')
    await fc.assert(
      fc.property(names, fc.nat(), fc.nat(255), (name, at, byte) => {
        const bytes = Buffer.from(meta.files.get(pathOf(name)) ?? '')
        bytes[at % bytes.length] = byte
        return readWith(name, bytes).damagedFiles.length <= 1
      }),
      { numRuns: 1000 },
    )
  })
})
