// GROUP_BY without a number stops some Marathons from starting any task, so nothing deploys it or sets it off.
// @module-tag slow
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { DefinitionValueWithPath } from '../../../../src/clients/marathon/definition-node.ts'
import { listAppsThatStopLaunches, type Release } from '../../../../src/clients/marathon/group-by.ts'
import { judgeGroupBy } from '../../../../src/cluster/gates/marathon/group-by.ts'
import { getHealthChecksForClusterKind } from '../../../../src/health/checks/index.ts'
import { planAppsApply } from '../../../../src/operations/apps/apply.ts'
import { planCancelDeployment } from '../../../../src/operations/apps/cancel-deployment.ts'
import { groupByWithoutNumberRule } from '../../../../src/operations/apps/lint/rules/deployment.ts'
import { riskLintRules } from '../../../../src/operations/apps/lint/rules/index.ts'
import { normalizeAppOrPod } from '../../../../src/operations/apps/lint/workload.ts'
import { planMarathonRestore } from '../../../../src/operations/restore/plan-marathon.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { listActions } from '../../../../src/plan/types.ts'
import { reportTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { backupWith } from '../restore/restore-backup.ts'
import { type Definition, FullCluster } from './lowering/full-cluster.ts'
import { Machine } from './side-by-side/balanced-cluster.ts'

const app = (id: string, constraint: readonly string[], instances = 2): Definition => ({
  id,
  cmd: 'serve',
  instances,
  constraints: [['hostname', ...constraint]],
})
const bad = app('/web', ['GROUP_BY'])
const corrected = app('/web', ['MAX_PER', '2'])
const badPod: Definition = {
  id: '/pod',
  scaling: { kind: 'fixed', instances: 1 },
  containers: [],
  scheduling: { placement: { constraints: [{ fieldName: 'rack', operator: 'GROUP_BY' }] } },
}

async function planApply({ ctx }: FullCluster, definition: Definition): Promise<DcosPlan> {
  const file = join(scratch(), 'web.json')
  await writeFile(file, JSON.stringify(definition))
  return planAppsApply(ctx, [file], {})
}

describe('what stops the launches', () => {
  const stops = (definition: Definition, release: Release = { marathon: '1.11.24' }): boolean =>
    listAppsThatStopLaunches([{ kind: 'app', id: '/web', definition }], release).length > 0

  test.each([
    ['1.9.136', false],
    ['1.10.26', false],
    ['1.10.33', false],
    ['1.10.34', true],
    ['1.10.36', true],
    ['1.11.17', false],
    ['1.11.18', true],
    ['1.11.24-90619da70', true],
  ])('Marathon %s: %s', (marathon, expected) => expect(stops(bad, { marathon })).toBe(expected))

  test.each([
    ['1.13.10', false],
    ['2.0.6', false],
    ['2.1.1', false],
    ['2.1.2', true],
    ['2.2.0', true],
  ])('DC/OS %s: %s', (dcos, expected) => expect(stops(bad, { dcos })).toBe(expected))

  test.each([
    ['', true],
    ['0', true],
    ['-1', true],
    ['1', false],
    ['10', false],
  ])('the number "%s": %s', (value, expected) => expect(stops(app('/web', ['GROUP_BY', value]))).toBe(expected))

  test('not an app without instances', () => expect(stops(app('/web', ['GROUP_BY'], 0))).toBe(false))
})

describe('the check and the gate', () => {
  test('are among the basic checks, as an error', () => {
    const check = getHealthChecksForClusterKind('dcos').find(({ id }) => id === 'group-by-has-number')

    expect(check).toMatchObject({ isBasic: true, severity: 'error' })
  })

  test('name each app and pod, and the mend', async () => {
    const { ctx } = new FullCluster()
      .add(bad, 2)
      .add(badPod, 1)
      .add(app('/ok', ['GROUP_BY', '2']), 2)
    const verdict = await judgeGroupBy(ctx)

    expect(verdict.observed).toContain(
      '/web and /pod have GROUP_BY without a number. Once an instance must start again',
    )
    expect(verdict.suggestion).toContain('replace GROUP_BY with MAX_PER and a number, or with UNIQUE')
    expect([verdict.passed, verdict.differences?.length]).toEqual([false, 2])
  })

  test('advise a fail-over once an instance waits', async () => {
    const verdict = await judgeGroupBy(new FullCluster().add(bad, 1).ctx)

    expect(verdict.observed).toContain('so Marathon starts no task of any app')
    expect(verdict.suggestion).toContain('dcos marathon leader delete')
    expect(verdict.suggestion).toContain('dcosctl apps cancel --stop /')
    expect(verdict.suggestion).toContain('deploy the whole count again')
  })

  test("pass on an older Marathon, unless an upgrade's target divides", async () => {
    const cluster = Object.assign(new FullCluster().add(bad, 1), { marathonVersion: '1.10.26' })

    expect(await judgeGroupBy(cluster.ctx)).toMatchObject({ passed: true })
    expect(await judgeGroupBy(cluster.ctx, '2.1.1')).toMatchObject({ passed: true })
    expect((await judgeGroupBy(cluster.ctx, '2.2.1')).observed).toContain('the Marathon of DC/OS 2.2.1 starts no task')
  })
})

describe('apps apply', () => {
  test('refuses it', async () => {
    await expect(planApply(new FullCluster().add(corrected, 2), bad)).rejects.toThrow(
      '/web has GROUP_BY without a number',
    )
  })

  test('does not deploy it from a plan that was made for an older Marathon', async () => {
    const cluster = Object.assign(new FullCluster().add(corrected, 2), { marathonVersion: '1.10.26' })
    const plan = await planApply(cluster, bad)
    cluster.marathonVersion = '1.11.24'

    expect(JSON.stringify(await new Machine(cluster).run(plan))).toContain('/web has GROUP_BY without a number')
    expect(cluster.changes).toEqual([])
  })

  test('deploys the mend, after the stuck deployment was stopped', async () => {
    const cluster = new FullCluster().add(bad, 2)
    cluster.deploy({ ...bad, instances: 3 })
    await new Machine(cluster).run(await planCancelDeployment(cluster.ctx, '/web', true))

    expect(await new Machine(cluster).run(await planApply(cluster, corrected))).toEqual({ run: 'finished' })
    expect(await judgeGroupBy(cluster.ctx)).toMatchObject({ passed: true })
  })

  test('does not bring it back at the time limit', async () => {
    const cluster = new FullCluster({ file: { patience: { agent: { within: '1s' } } } }).add(bad, 2)
    const outcome = await new Machine(cluster).run(await planApply(cluster, { ...corrected, instances: 3 }))

    expect(JSON.stringify(outcome)).toContain('It is not rolled back')
    expect(cluster.changes).toEqual(['/web 3'])
  })
})

describe('a restore', () => {
  async function planRestore(group: string, how: 'merge' | 'mirror') {
    const apps = [bad, app('/api', ['UNIQUE'])]
    const { store, manifest } = await backupWith({ 'marathon/groups.json': { id: '/', apps, groups: [] } })
    const cluster = new FullCluster({ store })
    if (how === 'mirror') cluster.add(corrected, 2)
    const options = { at: undefined, into: undefined, node: undefined, identity: undefined, accepted: [], how }
    return planMarathonRestore(cluster.ctx, manifest, { ...options, scope: { kind: 'marathon', group } })
  }

  test.each(['merge', 'mirror'] as const)('leaves the app alone, and says so: %s', async how => {
    const plan = await planRestore('/', how)

    expect(listActions(plan)).toMatchObject([{ type: 'put-app', id: '/api' }])
    expect(reportTexts(plan).join()).toContain('Not restored: /web has GROUP_BY without a number')
  })

  test('is refused if there is no other app', async () => {
    await expect(planRestore('/web', 'merge')).rejects.toThrow('/web has GROUP_BY without a number')
  })
})

test('apps lint warns of it in an app and in a pod', () => {
  const lint = (kind: 'app' | 'pod', definition: Definition) =>
    groupByWithoutNumberRule
      .find(normalizeAppOrPod({ kind, id: definition.id, top: new DefinitionValueWithPath(definition) }), undefined)
      .map(({ field }) => field.path.join('.'))

  expect(riskLintRules).toContain(groupByWithoutNumberRule)
  expect([lint('app', bad), lint('pod', badPod), lint('app', corrected)]).toEqual([
    ['constraints.0'],
    ['scheduling.placement.constraints.0'],
    [],
  ])
})
