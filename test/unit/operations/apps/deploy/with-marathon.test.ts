// Apply and restore, from plan to last step, against the simulated Marathon.
// @module-tag heavy

import { writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import type { ClusterContext } from '../../../../../src/cluster/context/cluster-context.ts'
import { noDeploymentsCheck } from '../../../../../src/cluster/gates/marathon/no-deployments.ts'
import { planAppsApply } from '../../../../../src/operations/apps/apply.ts'
import { removeAppHandler, scaleAppHandler } from '../../../../../src/operations/apps/deploy/change-app.ts'
import { putGroupHandler, removeGroupHandler } from '../../../../../src/operations/apps/deploy/change-group.ts'
import { retryOnDeploymentLimit } from '../../../../../src/operations/apps/deploy/deployment-limit.ts'
import { putAppHandler } from '../../../../../src/operations/apps/deploy/put-app.ts'
import { exportApps } from '../../../../../src/operations/apps/export.ts'
import { planMarathonRestore } from '../../../../../src/operations/restore/plan-marathon.ts'
import type { DcosPlan } from '../../../../../src/plan/dcos-plan.ts'
import type { RestoreMode } from '../../../../../src/plan/types.ts'
import { gateContextOf } from '../../../../utils/contexts.ts'
import { fakeContext } from '../../../../utils/fake-world.ts'
import { noteTexts, reportTexts } from '../../../../utils/plan-notes.ts'
import { scratch } from '../../../../utils/scratch.ts'
import { exceptionsOf } from '../../../clients/marathon/exceptions.ts'
import { SimulatedMarathon } from '../../../clients/marathon/in-process.ts'
import { accepted } from '../../../clients/marathon/recordings.ts'
import { backupWith, contextOf } from '../../restore/restore-backup.ts'

const stepsOf = ({ stages }: DcosPlan) => stages.flatMap(({ parts }) => parts.filter(part => part.kind === 'step'))
const titlesOf = (plan: DcosPlan) => stepsOf(plan).map(({ title }) => title)

async function run(plan: DcosPlan, ctx: ClusterContext, stepContext = contextOf(), within = 30): Promise<void> {
  for (const { action } of stepsOf(plan)) {
    if (action.type === 'put-app')
      await retryOnDeploymentLimit(putAppHandler).perform({ ...action, within }, ctx, stepContext)
    if (action.type === 'remove-app') await removeAppHandler.perform(action, ctx, stepContext)
    if (action.type === 'put-group') await putGroupHandler.perform(action, ctx, stepContext)
    if (action.type === 'remove-group') await removeGroupHandler.perform(action, ctx, stepContext)
  }
}

function cluster(marathon = new SimulatedMarathon()) {
  const ctx = marathon.within(fakeContext().ctx)
  const plan = async (definition: unknown) => {
    const file = join(scratch(), 'app.json')
    await writeFile(file, JSON.stringify(definition))
    await writeFile(
      join(dirname(file), 'apps-lint.yaml'),
      "exceptions: [{ rule: unknown-field, app: /, reason: 'recorded' }]",
    )
    return planAppsApply(ctx, [file], {})
  }
  return { marathon, ctx, plan, apply: async (definition: unknown) => run(await plan(definition), ctx) }
}

async function restoring(from: SimulatedMarathon, into: SimulatedMarathon, how: RestoreMode, group = '/') {
  const { store, manifest } = await backupWith({
    'marathon/groups.json': (await from.call('GET', '/v2/groups')).answer,
  })
  const ctx = into.within(fakeContext({ store }).ctx)
  const options = {
    scope: { kind: 'marathon', group },
    how,
    at: undefined,
    into: undefined,
    node: undefined,
    identity: undefined,
    accepted: [],
  } as const
  return { ctx, plan: () => planMarathonRestore(ctx, manifest, options) }
}

const app = (id: string, more: object = {}) => ({ id, cmd: 'serve', ...more })

test('everything that Marathon accepts is deployed, and then there is nothing to do', async () => {
  const failed: string[] = []
  for (const { name, sent } of accepted) {
    const { ctx, plan } = cluster()
    try {
      const first = await plan(sent)
      await run(first, ctx, contextOf(), 0)
      if (noteTexts(first).some(note => note.startsWith('Expect')) || stepsOf(await plan(sent)).length > 0)
        failed.push(name)
    } catch {
      failed.push(name)
    }
  }

  expect(failed.toSorted()).toEqual(exceptionsOf('apply'))
})

test('groups come before those that depend on them, also by a relative id and through an app that stays', async () => {
  const { plan, apply } = cluster()
  const middle = app('/m', { dependencies: ['/z'] })
  await apply(middle)
  const shop = {
    id: '/shop',
    groups: [
      { id: 'front', dependencies: ['../store'], apps: [app('api')] },
      { id: 'store', apps: [app('db', { dependencies: ['disk'] }), app('disk')] },
    ],
  }

  expect(titlesOf(await plan([app('/a', { dependencies: ['/m'] }), middle, app('/z')]))).toEqual([
    'Create /z',
    'Create /a',
  ])
  expect(titlesOf(await plan(shop))).toEqual([
    'Create /shop/store/disk',
    'Create /shop/store/db',
    'Create /shop/front/api',
    'Update the group /shop/front, depends on /shop/store',
  ])
})

test('executorResources survive creating, updating and scaling', async () => {
  const { marathon, ctx, apply } = cluster()
  const kept = { executorResources: { cpus: 0.2, mem: 64, disk: 20 }, resourceLimits: { cpus: 2 } }

  await apply(app('/web', { ...kept, user: 'web', env: { A: '1' } }))
  await apply(app('/web', { ...kept, user: 'web' }))
  expect(marathon.changes).toEqual(['POST /v2/apps', 'PUT /v2/apps/web'])
  await apply(app('/web', kept))
  await scaleAppHandler.perform(
    { type: 'scale-app', kind: 'app', id: '/web', instances: 2, was: null, within: 5 },
    ctx,
    contextOf(),
  )

  expect(marathon.state.app('/web')?.definition).toMatchObject({ ...kept, instances: 2 })
  expect(marathon.state.app('/web')?.definition).not.toHaveProperty('user')
})

test('a plan says what Marathon will refuse, and never sends what breaks it', async () => {
  const { plan, apply } = cluster()
  const db = app('/db', {
    container: { type: 'MESOS', volumes: [{ containerPath: 'data', mode: 'RW', persistent: { size: 10 } }] },
  })
  await apply(db)

  expect(noteTexts(await plan({ ...db, mem: 512 }))).toContainEqual(expect.stringMatching(/^Expect \/db to fail.* mem/))
  expect(noteTexts(await plan({ ...db, cmd: 'other' })).join()).not.toMatch(/Expect|empty ones/)
  await expect(plan(app('/web', { check: { exec: { command: { argv: ['true'] } } } }))).rejects.toThrow('FOR EVERYBODY')
})

test('a stalled deployment says what it waits for, and is rolled back only by the step that started it', async () => {
  const { marathon, ctx, plan } = cluster()
  const large = app('/web', { cpus: 900 })
  const planned = await plan(large)

  await expect(run(planned, ctx, contextOf(), 0)).rejects.toThrow(/waits for CPUs.*rolls it back/)
  await marathon.settle()
  await marathon.call('POST', '/v2/apps', large)
  await expect(run(planned, ctx, contextOf(), 0)).rejects.toThrow('It continues')

  expect(marathon.state.deployments).toHaveLength(1)
})

test('a stalled deployment is rolled back after a resume too', async () => {
  const { marathon, ctx, plan } = cluster()
  const planned = await plan(app('/web', { cpus: 900 }))
  let journaled: string | undefined
  const recordName = async (name: string) => {
    journaled = name
    throw new Error('killed')
  }
  await expect(run(planned, ctx, { ...contextOf(), recordName })).rejects.toThrow('killed')

  await expect(run(planned, ctx, { ...contextOf(), nameOf: () => journaled }, 0)).rejects.toThrow('rolls it back')

  await marathon.settle()
  expect(marathon.state.app('/web')).toBeUndefined()
})

test.each([
  ['before', 60_000],
  ['after', -60_000],
])('a resume after the rollback tries again, for an app that was deployed %s Marathon started', async (_, offsetMs) => {
  const { marathon, ctx, plan, apply } = cluster()
  await apply(app('/web'))
  Object.assign(marathon.state, { startedAt: new Date(Date.now() + offsetMs).toISOString() })
  const planned = await plan(app('/web', { cpus: 900 }))
  const action = stepsOf(planned)[0]?.action
  if (action?.type !== 'put-app') throw new Error('The plan updates no app.')
  await expect(run(planned, ctx, contextOf(), 0)).rejects.toThrow('rolls it back')
  await marathon.settle()

  expect(marathon.state.app('/web')?.version).not.toBe(action.was)
  expect(await putAppHandler.probe(action, ctx, contextOf())).toBe('absent')

  await apply(app('/web', { mem: 77 }))
  expect(await putAppHandler.probe(action, ctx, contextOf())).toEqual({
    unclear: expect.stringContaining('was changed'),
  })
})

test('an unchanged app is waited for while an earlier deployment runs, which is not rolled back', async () => {
  const { marathon, ctx, plan } = cluster()
  const large = app('/web', { cpus: 900 })
  await marathon.call('POST', '/v2/apps', large)

  const planned = await plan(large)

  expect(titlesOf(planned)).toEqual(['Wait for the deployment of /web'])
  await expect(run(planned, ctx, contextOf(), 0)).rejects.toThrow(/waits for CPUs.*It continues/)
})

test('an unchanged app that does not serve is a warning', async () => {
  const { marathon, plan, apply } = cluster()
  await apply(app('/web'))
  expect(reportTexts(await plan(app('/web')))).toEqual([])
  const large = app('/big', { cpus: 900 })
  await marathon.call('POST', '/v2/apps', large)
  await marathon.call('DELETE', `/v2/deployments/${marathon.state.deployments[0]?.id}?force=true`)

  const planned = await plan([app('/web'), large])

  expect(planned.stages).toEqual([])
  expect(reportTexts(planned)).toEqual(['Warning: unchanged, but not healthy: /big runs 0 of 1.'])
})

test('a stuck deployment holds up only its own apps, and those that depend on them', async () => {
  const { marathon, ctx, plan } = cluster()
  await marathon.call('POST', '/v2/apps', app('/data/hungry', { cpus: 900 }))
  async function passes(definition: object) {
    const gates = (await plan(definition)).stages.flatMap(({ parts }) => parts.filter(part => part.kind === 'gate'))
    const checks = gates.flatMap(({ check }) => (check.type === 'no-deployments' ? check : []))
    return Promise.all(
      checks.map(
        async check => (await noDeploymentsCheck(check, ctx, gateContextOf({ signal: contextOf().signal }))).passed,
      ),
    )
  }

  expect(await passes(app('/tools/wiki'))).toEqual([true, true])
  expect(await passes(app('/data/hungry'))).toEqual([false, false])
  expect(await passes(app('/tools/wiki', { dependencies: ['/data'] }))).toEqual([false, false])
})

test('scaling leaves the label of a blue-green deployment, so that the tasks stay', async () => {
  const { marathon, plan, apply } = cluster()
  const labels = { HAPROXY_DEPLOYMENT_STARTED_AT: '2026-11-20T02:00:00.000' }
  await marathon.call('POST', '/v2/apps', app('/site', { instances: 2, labels }))
  await marathon.settle()

  await apply(app('/site', { instances: 3 }))

  expect((await marathon.call('GET', '/v2/apps/site')).answer).toMatchObject({ app: { instances: 3, labels } })
  expect(noteTexts(await plan(app('/site')))).toContain('Will update: /site: instances 3 to 1; 2 instances will end.')
})

test('neither a restore nor an export takes a waiting canary for a wanted app', async () => {
  const { marathon, ctx } = cluster()
  await marathon.call('POST', '/v2/apps', app('/site'))
  await marathon.call('POST', '/v2/apps', app('/site-next', { labels: { DCOSCTL_REPLACES: '2026-11-20T02:00:00Z' } }))

  const planned = await (await restoring(marathon, new SimulatedMarathon(), 'merge')).plan()

  expect(titlesOf(planned)).toEqual(['Create /site'])
  expect(noteTexts(planned)).toContainEqual(expect.stringMatching(/^Not restored: \/site-next/))
  expect(await exportApps(ctx, scratch(), '/')).toEqual([expect.stringMatching(/site.json$/)])
})

test('the result of a merge names the changed apps that it has kept', async () => {
  const [from, into] = [new SimulatedMarathon(), new SimulatedMarathon()]
  await from.call('POST', '/v2/apps', app('/site'))
  await into.call('POST', '/v2/apps', app('/site', { cmd: 'broken' }))

  const planned = await (await restoring(from, into, 'merge')).plan()

  expect(reportTexts(planned)).toEqual([expect.stringMatching(/and kept.*\/site \(cmd\)/)])
})

test('while 100 deployments wait, it names them, cancels none, and goes on when one has ended', async () => {
  const { marathon, ctx, plan } = cluster()
  const planned = await plan(app('/web'))
  for (let at = 0; at < 100; at++) await marathon.call('POST', '/v2/apps', app(`/full-${at}`, { mem: 900_000 }))
  const first = marathon.state.deployments[0]?.id ?? ''

  await expect(run(planned, ctx, contextOf(), 0)).rejects.toThrow(
    new RegExp(`100 deployments.*/full-0 waits for memory.*stop ${first}`),
  )
  expect(
    await noDeploymentsCheck({ type: 'no-deployments' }, ctx, gateContextOf({ signal: contextOf().signal })),
  ).toMatchObject({
    passed: false,
    observed: expect.stringContaining('100 running: /full-0 waits for memory'),
  })
  await run(planned, ctx, { ...contextOf(), log: () => void marathon.state.cancel(first) })

  expect(marathon.state.app('/web')).toBeDefined()
  expect(marathon.state.deployments).toHaveLength(99)
})

test.each([true, false])(
  'an empty Marathon gets every role and group back, if new groups enforce their role: %s',
  async newGroupsEnforceRole => {
    const from = new SimulatedMarathon()
    await from.call('POST', '/v2/groups', {
      id: '/open',
      enforceRole: false,
      dependencies: ['/strict'],
      apps: [app('web')],
    })
    await from.call('POST', '/v2/groups', { id: '/strict', apps: [app('web')], groups: [{ id: 'empty' }] })
    await from.call('POST', '/v2/groups', { id: '/later', enforceRole: false, apps: [app('old')] })
    await from.call('PATCH', '/v2/groups/later', { enforceRole: true })
    await from.call('POST', '/v2/apps', app('/later/new'))
    const into = new SimulatedMarathon({ ...new SimulatedMarathon().state.settings, newGroupsEnforceRole })
    const { ctx, plan } = await restoring(from, into, 'merge')

    await run(await plan(), ctx)

    const contents = ({ state }: SimulatedMarathon) =>
      new Set([...state.groups, ...state.apps.map(({ definition }) => definition)])
    expect(contents(into)).toEqual(contents(from))
    expect(noteTexts(await plan())).toContain('There is nothing to do.')
  },
)

test('a mirror deletes the groups that the backup lacks, but none outside, and none that got an app meanwhile', async () => {
  const { marathon, apply } = cluster()
  await apply(app('/shop/web'))
  const { ctx, plan } = await restoring(marathon, marathon, 'mirror', '/shop')
  await apply([app('/shop/a/deep/new'), app('/shop/b/new'), app('/other/new')])
  const planned = await plan()
  await apply(app('/shop/b/newer'))

  await expect(run(planned, ctx)).rejects.toThrow('/shop/b is not empty: it has /shop/b/newer')

  expect(marathon.state.groups.map(({ id }) => id).toSorted()).toEqual(['/other', '/shop', '/shop/b'])
})
