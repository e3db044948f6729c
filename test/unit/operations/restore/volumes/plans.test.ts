// Each kind of restore asks about volumes, and has its steps and gates where no scheduler can be earlier.
// @module-tag heavy

import { beforeAll, describe, expect, test, vi } from 'vitest'
import { parseRegistry } from '../../../../../src/clients/mesos/registry.ts'
import { planRestore } from '../../../../../src/operations/restore/plan-restore.ts'
import { listVolumesOfferedAgain } from '../../../../../src/operations/restore/replicated-log/plan-replicated-log.ts'
import * as lockZnodes from '../../../../../src/operations/restore/zookeeper/lock-znodes.ts'
import { planUndoOfRestore } from '../../../../../src/operations/restore/zookeeper/plan-undo.ts'
import { type DcosPlan, parsePlan } from '../../../../../src/plan/dcos-plan.ts'
import { listTopLevelParts } from '../../../../../src/plan/types.ts'
import { listUnfinishedWork } from '../../../../../src/runs/reports/unfinished-work.ts'
import { replanAndCompare } from '../../../../../src/runs/saved-plan.ts'
import { createDirectoryStore } from '../../../../../src/store/directory.ts'
import { accepting } from '../../../../utils/consent.ts'
import { fakeContext } from '../../../../utils/fake-world.ts'
import { unless } from '../../../../utils/needs.ts'
import { scratch } from '../../../../utils/scratch.ts'
import { ensembleUnavailable } from '../../../clients/zookeeper/ensemble.ts'
import { verdictOf } from '../../../cluster/gates/verdict.ts'
import { runOf } from '../../../sweep/faults.ts'
import { backUp, backup, byFirstBytes, withoutSample, zookeeperMasters } from '../../../sweep/zookeeper-masters.ts'
import { create, realServer } from '../subtree/real-tree.ts'
import { defined, giveRecordedVolumes, holderOf, readZnodes, recordedTree, without } from './recorded.ts'

const older = without('data_paused.instance')
const idsOf = (plan: DcosPlan) =>
  listTopLevelParts(parsePlan(plan))
    .map(({ id }) => id)
    .join(' ')

describe('on a real server', unless(ensembleUnavailable), () => {
  const server = realServer()
  const connect = () => server.member.connect(10_000)
  beforeAll(async () => {
    const pipe = await server.pipe()
    for (const [path, data] of Object.entries(recordedTree)) await create(pipe, path, data)
    vi.spyOn(lockZnodes, 'buildLockZnodesForRestoredData').mockResolvedValue([])
    return () => vi.restoreAllMocks()
  })

  function besideServer() {
    const fake = fakeContext({ masters: 1, store: createDirectoryStore(scratch()) })
    giveRecordedVolumes(fake)
    const host = async (name: string) => {
      const found = await fake.ctx.hosts.host(name)
      return {
        ...found,
        connect: (port: number, options: { timeoutMs: number }) =>
          byFirstBytes(() => found.connect(port, options), connect),
      }
    }
    return { ...fake, ctx: { ...fake.ctx, hosts: { ...fake.ctx.hosts, host } } }
  }

  test('a whole restore is refused, also from a saved plan; it keeps the volume, and its rollback activates the agent', async () => {
    const world = await zookeeperMasters(1, recordedTree, connect)
    const open = () => ({ ...world.ctx, cache: new Map() })
    const flags = { only: 'zookeeper', how: 'merge' } as const
    await backUp(world.ctx, older)
    const saved = await planRestore(open(), backup, flags)
    giveRecordedVolumes(world.fake)
    const holder = holderOf(world.fake)

    await expect(accepting(planRestore(open(), backup, flags))).rejects.toThrow(`/data/paused on ${holder.name}`)
    await expect(
      replanAndCompare(open(), { path: 'p', plan: saved, madeFrom: defined(saved.madeFrom) }),
    ).rejects.toThrow('/data/paused')

    const plan = await planRestore(open(), backup, { ...flags, 'keep-volumes': true })
    expect(idsOf(plan)).toContain(`swap/deactivate-${holder.name} swap/volumes swap/while-stopped`)
    expect(plan.notes.map(({ text }) => text)).toContainEqual(
      expect.stringMatching(/^Deactivating \S+ keeps \d+ persistent volumes? that the restored data does not know$/),
    )
    const run = runOf(withoutSample(plan), '2026-11-21T030000Z-0001')
    expect(await run.start(open())).toMatchObject({ run: 'finished' })
    expect(holder.deactivated).toBe(true)
    expect(listUnfinishedWork(run.state())).toMatchObject([{ message: expect.stringContaining('stays deactivated') }])

    const planUndo = (options = {}) =>
      planUndoOfRestore(open(), { state: run.state(), startedAt: new Date().toISOString() }, options)
    expect(idsOf(await planUndo())).toContain(`after/marathon-answers after/newer-tasks after/activate-${holder.name}`)

    // A volume that is newer than the restore.
    holder.reserved = [
      ...(holder.reserved ?? []),
      ...JSON.parse(JSON.stringify(holder.reserved).replaceAll('data_paused#', 'data_later#')).filter((each: object) =>
        JSON.stringify(each).includes('later#'),
      ),
    ]
    await expect(accepting(planUndo())).rejects.toThrow('/data/later')
    expect(idsOf(await planUndo({ forApplications: { keepVolumes: true } }))).not.toContain('activate')
  })

  test('a restore by path is refused if it deletes an instance, and asks again before it writes', async () => {
    const { ctx, ...fake } = besideServer()
    await backUp(ctx, older)
    const plan = (flags: object) => planRestore(ctx, backup, { only: 'path:/marathon/state', how: 'mirror', ...flags })

    await expect(accepting(plan({}))).rejects.toThrow('/data/paused')
    expect(idsOf(await plan({ how: 'merge' }))).toContain('subtree/volumes subtree/schedulers-stopped subtree/restore')
    expect(idsOf(await plan({ 'keep-volumes': true }))).toContain(
      `subtree/deactivate-${holderOf(fake).name} subtree/volumes`,
    )
    expect(idsOf(await plan({ into: '/copy' }))).not.toContain('volumes')
  })

  test('the last gate of a restore counts the tasks in Mesos that Marathon knows', async () => {
    const fake = besideServer()
    const taskId = readZnodes(recordedTree).find(({ owner }) => owner === '/toplevel')?.task ?? ''
    const ask = (...ids: string[]) => {
      fake.marathon.apps = [{ id: '/toplevel', instances: 1, tasksRunning: ids.length, tasksUnhealthy: 0 }]
      const tasks = ids.map(id => ({ id, slave_id: 'S', state: 'TASK_RUNNING' }))
      fake.frameworks.splice(0, 1, {
        id: fake.marathon.frameworkId ?? '',
        name: 'marathon',
        roles: [],
        connected: true,
        tasks,
      })
      return verdictOf(fake, {
        type: 'apps-restarted',
        apps: [
          { id: '/toplevel', instances: 1 },
          { id: '/deleted', instances: 1 },
        ],
      })
    }

    expect(await ask(taskId)).toMatchObject({ passed: true })
    expect(await ask()).toMatchObject({
      passed: false,
      waiting: 'only-warns',
      observed: 'Still starting: /toplevel (0 of 1)',
    })
    expect((await ask(taskId.replace(/1$/, '2'))).observed).toBe(
      'Still starting: /toplevel (0 of 1). Marathon has yet to end 1 newer task',
    )
  })
})

test('a restored registry offers again what is deactivated only now', async () => {
  const fake = fakeContext()
  giveRecordedVolumes(fake)
  const holder = holderOf(fake)
  const offered = async (deactivated: boolean) => {
    const registry = parseRegistry({
      slaves: { slaves: [{ info: { id: { value: holder.id }, hostname: holder.address }, deactivated }] },
    })
    return new Set((await listVolumesOfferedAgain({ ...fake.ctx, cache: new Map() }, registry)).map(({ node }) => node))
  }

  expect(await offered(false)).toEqual(new Set())
  holder.deactivated = true
  expect(await offered(false)).toEqual(new Set([holder.name]))
  expect(await offered(true)).toEqual(new Set())
})
