// What backups and restores of an ensemble plan, and what they refuse.

import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { planBackupByMethod } from '../../../../src/backup/create/backup-method.ts'
import { NodeUnreachableError } from '../../../../src/clients/ssh/errors.ts'
import { parseClusterFile } from '../../../../src/cluster/config/load.ts'
import { getEnsembleMember } from '../../../../src/cluster/context/ensemble-kind.ts'
import { planRestore } from '../../../../src/operations/restore/plan-restore.ts'
import { inspectAllMembers } from '../../../../src/operations/restore/zookeeper/ensemble-target.ts'
import { membersReadyCheck } from '../../../../src/operations/restore/zookeeper/members-ready-gate.ts'
import { fenced, page } from '../../../repo/manual/pages.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { scratch } from '../../../utils/scratch.ts'
import { formatVerbosePlan } from '../../plan/plan-text.ts'
import { fakeEnsemble, usualProcess } from './fake-ensemble.ts'

const options = { store: '/backups', encryption: 'none' } as const

test('a backup copies from a follower, and takes the settings of a stopped member too', async () => {
  const { ctx, member } = fakeEnsemble(4, 3)
  member(2).process = undefined

  const text = formatVerbosePlan(await planBackupByMethod(ctx, options, {}, 'ops'))

  expect(text).toContain('zookeeper/files.tar from zk3, or zk1, or zk4')
  expect(text).toContain('nodes/zk2.tar from zk2')
  expect(text).not.toMatch(/master|Mesos|Marathon|not included/)
})

test('what only DC/OS has is refused in one sentence', async () => {
  const { ctx } = fakeEnsemble()
  const sentence = (what: string) => `${what} is for DC/OS clusters, and solr is a ZooKeeper ensemble.`

  await expect(planBackupByMethod(ctx, options, { way: 'stopped' }, 'ops')).rejects.toThrow(sentence('--way stopped'))
  await expect(planRestore(ctx, 'latest', { only: 'marathon', how: 'merge' })).rejects.toThrow(
    sentence('--only marathon'),
  )
})

test('a restore names every member that it could not stop, or not start again', async () => {
  const { ctx, member } = fakeEnsemble(5)
  member(1).process = { ...usualProcess, unit: 'supervisor.service', parent: '9', starter: 'supervisord', shown: '' }
  member(2).process = { ...usualProcess, user: 'root' }
  getEnsembleMember(ctx, 'zk3').unit = 'old.service'
  member(4).freeKib = 5
  member(5).process = undefined
  const members = ctx.file.masters.map(({ name }) => name)

  const { passed, observed } = await membersReadyCheck(
    { type: 'members-ready', members, room: 100 },
    ctx,
    gateContextOf(),
  )

  expect(passed).toBe(false)
  expect(observed.split('; ')).toEqual([
    'zk1: supervisord runs ZooKeeper, and would start it again at once',
    'zk2: port 2181 is in use, but not by a ZooKeeper of the user zookeeper',
    'zk3: ZooKeeper runs in zookeeper.service, and the cluster file names old.service',
    'zk4: only 5 KiB free in /data, of 100 needed',
  ])
})

test.each([
  ['/opt/zkServer.sh start', false],
  ['/opt/zookeeper-server-start.sh -daemon zoo.cfg', false],
  ['/opt/zkServer.sh start-foreground', true],
])('a restore needs a start that stays in the foreground: %s', async (start, passed) => {
  const { ctx, member } = fakeEnsemble()
  member(1).process = undefined
  Object.assign(getEnsembleMember(ctx, 'zk1'), { unit: undefined, start })

  expect(
    await membersReadyCheck({ type: 'members-ready', members: ['zk1'], room: 1 }, ctx, gateContextOf()),
  ).toMatchObject({ passed })
})

const [example = ''] = fenced(page('runbooks/manual/reference/ensembles.md'), 'yaml')

test('the cluster file in the manual is valid', () => {
  expect(parseClusterFile(example)).toMatchObject({ file: { masters: [{ name: 'zk1' }] }, warnings: [] })
})

test.each([
  ['dataDir', '/var/lib/zookeeper', '/var/lib/../../etc'],
  ['dataDir', '/var/lib/zookeeper', '"/data\\nExecStart=/bin/id"'],
  ['unit', 'zookeeper.service', 'x;id;.service'],
])('a %s that would be more than a name on the node is a mistake', (key, good, bad) => {
  expect(parseClusterFile(example.replace(good, bad))).toMatchObject({ findings: [{ path: `members[0].${key}` }] })
})

describe('a whole restore with a host that is switched off', () => {
  function refusal(size: number, ...off: string[]) {
    const { ctx } = fakeEnsemble(size)
    const host = (name: string) =>
      off.includes(name)
        ? Promise.reject(new NodeUnreachableError(name, { what: `${name} can't be reached` }))
        : ctx.hosts.host(name)
    return inspectAllMembers({ ...ctx, hosts: { ...ctx.hosts, host } }).then(
      () => expect.unreachable(),
      error => error,
    )
  }

  test('prints a command that takes only that member out of the settings', async () => {
    const { next } = await refusal(3, 'zk2')
    const config = `${scratch()}/zoo.cfg`
    writeFileSync(config, 'server.1=a\nserver.2 = b\nserver.20=c\n')

    const [, command = ''] = String(next[1]).split(':  dcosctl node exec zk1 zk3 --sudo -- ')
    execFileSync('sh', ['-c', `sh -c ${command.replace('/etc/zoo.cfg', config)}`])

    expect(readFileSync(config, 'utf8')).toBe('server.1=a\nserver.20=c\n')
    expect(next[0]).toContain('switch zk2 on')
  })

  test('advises a new ensemble if one voter is left, and nothing of that if no host answers', async () => {
    expect((await refusal(3, 'zk1', 'zk2')).next[1]).toContain('set up a new ensemble')
    expect(await refusal(3, 'zk1', 'zk2', 'zk3')).toBeInstanceOf(NodeUnreachableError)
  })
})
