// A lower count keeps an app's healthy instances, although Marathon ends those before the ones that wait.
// @module-tag slow
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeEach, describe, expect, test, vi } from 'vitest'
import { pollUntil } from '../../../../../src/base/poll.ts'
import { blueGreenReplacedVersionLabel } from '../../../../../src/clients/marathon/blue-green-labels.ts'
import { planAppsApply } from '../../../../../src/operations/apps/apply.ts'
import { planCancelDeployment } from '../../../../../src/operations/apps/cancel-deployment.ts'
import { scaleAppHandler } from '../../../../../src/operations/apps/deploy/change-app.ts'
import { planAppRollback } from '../../../../../src/operations/apps/rollback.ts'
import { planMarathonRestore } from '../../../../../src/operations/restore/plan-marathon.ts'
import type { DcosPlan } from '../../../../../src/plan/dcos-plan.ts'
import type { JsonObject } from '../../../../lab/services/json.ts'
import { accepting } from '../../../../utils/consent.ts'
import { stepContextOf } from '../../../../utils/contexts.ts'
import { noteTexts } from '../../../../utils/plan-notes.ts'
import { scratch } from '../../../../utils/scratch.ts'
import { backupWith } from '../../restore/restore-backup.ts'
import { Machine } from '../side-by-side/balanced-cluster.ts'
import { type Definition, FullCluster } from './full-cluster.ts'

vi.mock('../../../../../src/base/poll.ts', { spy: true })

// Every time limit is twenty questions.
beforeEach(() => {
  vi.mocked(pollUntil).mockImplementation(async (_seconds, ask, isDone) => {
    let answer = await ask()
    for (let count = 1; count < 20 && !isDone(answer); count++) answer = await ask()
    return answer
  })
})

const web = (instances: number, more: JsonObject = {}): Definition => ({
  ...{ id: '/web', cmd: 'serve', instances, healthChecks: [{ protocol: 'MESOS_HTTP', path: '/' }] },
  ...more,
})
const pod = (instances: number): Definition => ({
  id: '/web',
  scaling: { kind: 'fixed', instances },
  containers: [{ name: 'web', resources: { cpus: 1, mem: 64 }, exec: { command: { shell: 'serve' } } }],
})

/** Somebody has scaled the app up, and there is no room for more. */
function stuck(from: Definition, to: Definition, room: number): FullCluster {
  const cluster = new FullCluster().add(from, room)
  cluster.deploy(to)
  return cluster.settle()
}

const planCancel = ({ ctx }: FullCluster): Promise<DcosPlan> => planCancelDeployment(ctx, '/web', false)

async function planApply({ ctx }: FullCluster, definition: Definition): Promise<DcosPlan> {
  const file = join(scratch(), 'web.json')
  await writeFile(file, JSON.stringify(definition))
  return planAppsApply(ctx, [file], {})
}

const run = async (cluster: FullCluster, plan: DcosPlan | Promise<DcosPlan>, ...accept: string[]): Promise<string> =>
  JSON.stringify(await new Machine(cluster).run(await accepting(plan, ...accept)))

const finished = '{"run":"finished"}'
const inSteps = ['/web 5', '/web 4', '/web 3']
const stepsNote =
  '/web has 3 waiting instances, and a lower count ends the running ones first. It goes from 6 to 3 in steps, and keeps at least 2 healthy.'

const stateOf = (cluster: FullCluster) => ({
  count: cluster.count('/web'),
  healthy: cluster.healthy('/web'),
  fewest: cluster.app('/web').fewestHealthy,
})

describe('apps cancel of a scale-up without room', () => {
  test.each([
    ['an app', web],
    ['a pod', pod],
    ['an app without any check', (instances: number) => web(instances, { healthChecks: [] })],
  ])('goes down in steps, as its plan says, for %s', async (_kind, define) => {
    const cluster = stuck(define(3), define(6), 3)
    const plan = await planCancel(cluster)

    expect(noteTexts(plan)).toContain(stepsNote)
    expect(await run(cluster, plan)).toBe(finished)
    expect(cluster.changes).toEqual(inSteps)
    expect(stateOf(cluster)).toEqual({ count: 3, healthy: 3, fewest: 2 })
  })

  test('counts an instance once that is in the queue and staging', async () => {
    const cluster = stuck(web(3), web(6), 3)
    cluster.app('/web').hasStagingTask = true

    expect(await run(cluster, planCancel(cluster))).toBe(finished)
    expect([cluster.changes, cluster.app('/web').fewestHealthy]).toEqual([inSteps, 2])
  })

  test('takes steps as large as the app can spare', async () => {
    const upgradeStrategy = { minimumHealthCapacity: 0.5, maximumOverCapacity: 1 }
    const cluster = stuck(web(4, { upgradeStrategy }), web(10, { upgradeStrategy }), 5)

    expect(await run(cluster, planCancel(cluster))).toBe(finished)
    expect(cluster.changes).toEqual(['/web 7', '/web 4'])
    expect(stateOf(cluster)).toEqual({ count: 4, healthy: 4, fewest: 2 })
  })

  test('needs app-outage:NAME for a single instance, which then ends only once', async () => {
    const cluster = stuck(web(1), web(4), 1)

    await expect(accepting(planCancel(cluster))).rejects.toThrow('Its healthy instances can fall from 1 to 0.')
    expect(await run(cluster, planCancel(cluster), 'app-outage:/web')).toBe(finished)
    expect(cluster.changes).toEqual(['/web 1'])
  })

  test('still goes in steps once an outage is accepted', async () => {
    const cluster = stuck(web(3), web(6), 2)

    await expect(accepting(planCancel(cluster))).rejects.toThrow('can fall from 2 to 1')
    expect(await run(cluster, planCancel(cluster), 'app-outage:/web')).toBe(finished)
    expect(stateOf(cluster)).toEqual({ count: 3, healthy: 2, fewest: 1 })
  })

  test('changes nothing if the app has nothing to spare any more since the plan', async () => {
    const cluster = stuck(web(3), web(6), 3)
    const plan = await planCancel(cluster)
    Object.assign(cluster.app('/web'), { room: 2 }).instances.shift()

    expect(await run(cluster, plan)).toContain('--accept app-outage:/web')
    expect(cluster.changes).toEqual([])
  })

  test('stops if a free place is not filled, and goes on only with the acceptance', async () => {
    const [refused, accepted] = [stuck(web(3), web(6), 3), stuck(web(3), web(6), 3)]
    for (const cluster of [refused, accepted]) cluster.app('/web').room = 2

    expect(await run(refused, planCancel(refused))).toContain('/web stays at 5 instances')
    expect(stateOf(refused)).toEqual({ count: 5, healthy: 2, fewest: 2 })
    expect(await run(accepted, planCancel(accepted), 'app-outage:/web')).toBe(finished)
    expect(accepted.changes).toEqual(['/web 5', '/web 3'])
  })

  test('stops if somebody else scales the app between two steps', async () => {
    const cluster = stuck(web(3), web(6), 3)
    const plan = await planCancel(cluster)
    const { versions } = cluster.app('/web')
    const poll = vi.mocked(pollUntil).getMockImplementation() ?? pollUntil
    vi.mocked(pollUntil).mockImplementation((...args) => {
      if (versions.length === 3) cluster.deploy(web(8))
      return poll(...args)
    })

    expect(await run(cluster, plan)).toContain('somebody else has scaled')
    expect([cluster.changes, cluster.count('/web')]).toEqual([['/web 5'], 8])
  })

  test('needs the acceptance for an app with volumes, whose instances make no room', async () => {
    const container = { type: 'MESOS', volumes: [{ containerPath: 'data', mode: 'RW', persistent: { size: 9 } }] }
    const cluster = stuck(web(3, { container }), web(6, { container }), 3)

    await expect(accepting(planCancel(cluster))).rejects.toThrow('can fall from 3 to 0. Steps would not help')
  })

  test('returns every app of a scaled group to its count', async () => {
    const api = (instances: number) => web(instances, { id: '/api' })
    const cluster = new FullCluster().add(web(3), 3).add(api(2), 9)
    cluster.deploy(web(6), api(4))

    expect(await run(cluster.settle(), planCancel(cluster))).toBe(finished)
    expect(cluster.changes).toEqual(['/api 2', ...inSteps])
  })

  test('needs the acceptance if Marathon must roll back other changes with it', async () => {
    const cluster = new FullCluster().add(web(3), 3).add(web(2, { id: '/api' }), 9)
    cluster.deploy(web(6), web(2, { id: '/api', cmd: 'serve 2' }))

    await expect(accepting(planCancel(cluster.settle()))).rejects.toThrow('cancel it with --stop')
    expect(await run(cluster, planCancel(cluster), 'app-outage:/web')).toBe(finished)
    expect(cluster.changes).toEqual(['roll back'])
  })

  test('needs the acceptance if the earlier count is not stored', async () => {
    const cluster = stuck(web(3), web(6), 3)
    cluster.app('/web').versions.shift()

    await expect(accepting(planCancel(cluster))).rejects.toThrow("can't find the earlier count")
  })

  test('leaves it to a Marathon before 1.8, which ends no running instance for a waiting one', async () => {
    const cluster = stuck(web(1), web(2), 1)
    cluster.marathonVersion = '1.7.236'

    expect(await run(cluster, planCancel(cluster))).toBe(finished)
    expect(cluster.changes).toEqual(['roll back'])
  })
})

describe('apps apply', () => {
  test('scales down at once if no instance waits', async () => {
    const cluster = new FullCluster().add(web(6), 6)

    expect(await run(cluster, planApply(cluster, web(3)))).toBe(finished)
    expect(cluster.changes).toEqual(['/web 3'])
  })

  test('goes in steps while some wait, as its plan says', async () => {
    const cluster = new FullCluster().add(web(6), 3)
    const plan = await planApply(cluster, web(3))

    expect(noteTexts(plan)).toContain(stepsNote)
    expect(await run(cluster, plan)).toBe(finished)
    expect(stateOf(cluster)).toEqual({ count: 3, healthy: 3, fewest: 2 })
  })

  test('goes in steps if instances have begun to wait since the plan', async () => {
    const cluster = new FullCluster().add(web(6), 6)
    const plan = await planApply(cluster, web(3))
    const app = Object.assign(cluster.app('/web'), { room: 3 })
    for (const instance of app.instances.slice(3)) delete instance.placedAt

    expect(await run(cluster.settle(), plan)).toBe(finished)
    expect(cluster.changes).toEqual(inSteps)
  })

  test('killed anywhere and resumed, it ends the same', async () => {
    const whole = new Machine(new FullCluster().add(web(6), 3))
    await whole.run(await planApply(whole.cluster, web(3)))

    for (const at of whole.effects) {
      const machine = new Machine(new FullCluster().add(web(6), 3))
      const plan = await planApply(machine.cluster, web(3))

      expect(await machine.run(plan, at)).toBe('killed')
      expect(await machine.run(plan), `killed at ${at}`).toEqual({ run: 'finished' })
      expect([machine.cluster.changes, machine.cluster.app('/web').fewestHealthy]).toEqual([inSteps, 2])
    }
    expect(whole.effects).toHaveLength(3)
  })

  test('rolls its own scale-up back in steps at the time limit, and tries again when resumed', async () => {
    const machine = new Machine(new FullCluster().add(web(3), 3))
    const { cluster } = machine

    expect(JSON.stringify(await machine.run(await planApply(cluster, web(6))))).toContain('/web is back at 3 instances')
    expect(cluster.changes).toEqual(['/web 6', ...inSteps])
    expect(stateOf(cluster)).toEqual({ count: 3, healthy: 3, fewest: 2 })

    cluster.app('/web').room = 6
    expect(await machine.resume()).toEqual({ run: 'finished' })
  })

  test('does not roll back at the cost of the only instance, unless that is accepted', async () => {
    const [kept, accepted] = [new FullCluster().add(web(1), 1), new FullCluster().add(web(1), 1)]

    expect(await run(kept, planApply(kept, web(2)))).toContain('It is not rolled back')
    expect(stateOf(kept)).toEqual({ count: 2, healthy: 1, fewest: 1 })
    expect(await run(accepted, planApply(accepted, web(2)), 'app-outage:/web')).toContain('is back at 1 instance')
  })
})

test('a restore goes in steps, as its plan says', async () => {
  const { store, manifest } = await backupWith({ 'marathon/groups.json': { id: '/', apps: [web(3)], groups: [] } })
  const cluster = new FullCluster({ store }).add(web(6), 3)
  const options = { at: undefined, into: undefined, node: undefined, identity: undefined, accepted: [] }
  const scope = { kind: 'marathon', group: '/' } as const
  const plan = await planMarathonRestore(cluster.ctx, manifest, { ...options, scope, how: 'overwrite' })

  expect(noteTexts(plan)).toContain(stepsNote)
  expect(await run(cluster, plan)).toBe(finished)
  expect(stateOf(cluster)).toEqual({ count: 3, healthy: 3, fewest: 2 })
})

describe('apps rollback', () => {
  const withTemporaryApp = (cluster: FullCluster, instances: number, room: number): FullCluster => {
    const labels = { [blueGreenReplacedVersionLabel]: String(cluster.app('/web').versions[0]?.version) }
    return cluster.add(web(instances, { id: '/web-next', labels }), room)
  }

  test.each([
    ['still runs', true],
    ['was stopped', false],
  ])('undoes a scale-up of the old version in steps, if that deployment %s', async (_state, isRunning) => {
    const cluster = withTemporaryApp(stuck(web(3), web(6), 3), 1, 1)
    if (!isRunning) cluster.deployments = []
    const plan = await planAppRollback(cluster.ctx, '/web')

    expect(noteTexts(plan)).toContain(stepsNote)
    expect(await run(cluster, { ...plan, stages: plan.stages.slice(0, 1) })).toBe(finished)
    expect(stateOf(cluster)).toEqual({ count: 3, healthy: 3, fewest: 2 })
  })

  test('keeps a healthy instance of the new version while it takes its traffic away', async () => {
    const cluster = withTemporaryApp(new FullCluster().add(web(3), 3), 4, 3)
    const action = { type: 'scale-app', kind: 'app', id: '/web-next', instances: 1, was: null, within: 9 } as const
    const { signal } = new AbortController()

    await scaleAppHandler.perform(action, cluster.ctx, stepContextOf({ part: 'one', signal }))

    expect([cluster.count('/web-next'), cluster.app('/web-next').fewestHealthy]).toEqual([1, 1])
  })
})
