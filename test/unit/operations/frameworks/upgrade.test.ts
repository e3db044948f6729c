// `frameworks upgrade` against the simulated Marathon, Cosmos and scheduler.
// @module-tag slow

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { beforeEach, describe, expect, test, vi } from 'vitest'
import { DcosctlError } from '../../../../src/base/errors.ts'
import { readLiveSchedulerZnodes } from '../../../../src/cluster/discovery/mesos/volumes.ts'
import { planAppsApply } from '../../../../src/operations/apps/apply.ts'
import { formatPackageList, listInstalledPackages } from '../../../../src/operations/frameworks/list-packages.ts'
import { type PackageUpgradeFlags, planPackageUpgrade } from '../../../../src/operations/frameworks/plan-upgrade.ts'
import { plansCompleteCheck } from '../../../../src/operations/frameworks/plans-complete-gate.ts'
import { listMissingAcceptances } from '../../../../src/plan/consent.ts'
import { parsePlan } from '../../../../src/plan/dcos-plan.ts'
import { listSteps } from '../../../../src/plan/types.ts'
import { actionHandlers } from '../../../../src/runs/actions.ts'
import { schedulerApp } from '../../../lab/services/cosmos-packages.ts'
import { type JsonObject, objectAt } from '../../../lab/services/json.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { firstList, noteTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { contextOf } from '../restore/restore-backup.ts'
import { password, withPackages } from './with-packages.ts'

vi.mock('../../../../src/cluster/discovery/mesos/volumes.ts', { spy: true })

let cluster: Awaited<ReturnType<typeof withPackages>>
beforeEach(async () => {
  cluster = await withPackages()
})

const [installed, next, newest] = ['2.3.0-1.1.0', '2.4.0-1.1.1', '2.10.0-2.4.0'] as const
const plan = (flags: PackageUpgradeFlags = {}, app = 'kafka') => planPackageUpgrade(cluster.ctx, app, flags)
const kafka = () => cluster.marathon.state.app('/kafka')?.definition

function changeNext(fields: JsonObject): void {
  cluster.cosmos.packages = cluster.cosmos.packages.map(each => (each.version === next ? { ...each, ...fields } : each))
}
function withdraw(version: string): void {
  cluster.cosmos.packages = cluster.cosmos.packages.filter(each => each.version !== version)
}
function optionsFile(text: string): string {
  const file = join(scratch(), 'options.json')
  writeFileSync(file, text)
  return file
}
async function refusal(flags?: PackageUpgradeFlags, app?: string): Promise<string> {
  const error: unknown = await plan(flags, app).catch(thrown => thrown)
  if (!(error instanceof DcosctlError)) throw error
  expect(inspect(error)).not.toContain(password)
  return [error.message, ...error.next].join('\n')
}
async function deployment(flags?: PackageUpgradeFlags) {
  const step = parsePlan(await plan(flags)).stages.at(-1)?.parts[0]
  if (step?.kind !== 'step' || step.action.type !== 'put-app') throw new Error('the last stage begins with put-app')
  const args = [{ ...step.action, within: 0 }, cluster.ctx, contextOf()] as const
  return {
    look: () => actionHandlers['put-app'].probe(...args),
    perform: () => actionHandlers['put-app'].perform(...args),
  }
}

describe('the list', () => {
  const list = async () => formatPackageList(await listInstalledPackages(cluster.ctx, '2.2.1'), false)

  test('has only newer versions, though Cosmos also offers older ones', async () => {
    await cluster.install('jenkins', '3.6.0')
    await cluster.put('/web', { cmd: 'serve' })

    expect(await list()).toMatchInlineSnapshot(`
      "app               package                 upgrades to              needed for
                                                                         DC/OS 2.2.1
      /jenkins          jenkins 3.6.0           nothing newer            no
      /kafka            kafka 2.3.0-1.1.0       2.4.0-1.1.1 (not         yes, to 2.4
                                                directly: 2.10.0-2.4.0)

      Try this:
        * see what an upgrade changes:  dcosctl frameworks upgrade APP --plan"
    `)
  })

  test('does not offer the first release of a package that has changed its numbering', async () => {
    await cluster.install('kibana', '3.2.0-7.9.3')

    expect(await list()).toMatch(/kibana 3.2.0-7.9.3 +nothing clearly newer/)
    expect(await refusal({}, 'kibana')).toContain('Newer versions in the repositories: none.')
  })

  test('names the manager of a package that has one', async () => {
    const manager = { packageName: 'kubernetes' }
    cluster.cosmos.packages = cluster.cosmos.packages.map(each => ({ ...each, manager }))
    await cluster.install('jenkins', '3.5.4')

    expect(await list()).toContain('Only the package kubernetes can upgrade /jenkins.')
    expect(await refusal({}, 'jenkins')).toContain('Only the package kubernetes can upgrade /jenkins.')
  })

  test('names a repository that is gone, without its address', async () => {
    cluster.cosmos.lost = { name: 'Universe', uri: `https://me:${password}@universe.example/repo` }

    expect(await list()).toMatchInlineSnapshot(`
      "app               package                 upgrades to              needed for
                                                                         DC/OS 2.2.1
      /kafka            kafka 2.3.0-1.1.0       unknown                  yes, to 2.4

      /kafka: Cosmos can't read the repository Universe, and so uses none at all.
      Try this:
        * if it is gone for good:  dcos package repo remove Universe"
    `)
  })
})

describe('the plan', () => {
  test('names the stored options that the new version does not have, without their values', async () => {
    const section = (properties: JsonObject) => ({ type: 'object', properties })
    const service = section({ name: { default: 'kafka' }, count: { default: 3 } })
    changeNext({ config: section({ service }) })

    const made = await plan()

    expect(firstList(made)).toMatchObject({
      text: `kafka ${next} does not have these of your options, so they lose their effect`,
      items: ['service.password'],
    })
    expect(noteTexts(made)).not.toContain('It keeps its stored options.')
    expect(JSON.stringify(made)).not.toContain(password)
  })

  test('takes the newest direct step, and has no option in it', async () => {
    const made = await plan()

    expect([made.title, ...noteTexts(made).slice(0, 4)]).toMatchInlineSnapshot(`
      [
        "Upgrade /kafka in orchard from kafka 2.3.0-1.1.0 to 2.4.0-1.1.1",
        "Changes in its definition: env.PACKAGE_VERSION, mem (32 to 48).",
        "It keeps its stored options.",
        "The backup contains its old definition, its options and its state in ZooKeeper, but not the data on its volumes.",
        "To go back:  dcosctl restore BACKUP --only marathon:/kafka --how overwrite",
      ]
    `)
    expect(made.stages.flatMap(({ parts }) => parts.map(({ id }) => id))).toMatchInlineSnapshot(`
      [
        "preflight/zookeeper-quorum",
        "preflight/one-mesos-leader",
        "preflight/one-version",
        "preflight/plans",
        "preflight/healthy",
        "backup/store-writable",
        "backup/take",
        "backup/fresh",
        "package/deploy",
        "package/plans",
        "package/healthy",
        "package/as-before",
      ]
    `)
    for (const secret of [password, objectAt(kafka(), 'labels').DCOS_PACKAGE_OPTIONS])
      expect(JSON.stringify(made)).not.toContain(secret)
    expect(cluster.marathon.changes).toEqual([])
  })

  test('of a plain app asks no scheduler, and compares all other apps', async () => {
    await cluster.install('jenkins', '3.5.4')

    const made = await plan({}, '/jenkins')

    expect(JSON.stringify(made)).not.toContain('plans-complete')
    expect(made.stages.at(-1)?.parts.at(-1)).toMatchObject({
      check: { baseline: { apps: [{ id: '/kafka', running: 1 }] } },
    })
    expect(noteTexts(made)).toContain('Point of no return: 3.6.0 allows no downgrade to 3.5.4.')
  })

  test('needs lose-volumes if a lost count takes a pod with a volume along', async () => {
    await cluster.put('/kafka', { env: { ...objectAt(kafka(), 'env'), POD_COUNT: '5' } })
    const task = { path: '', root: '/dcos-service-kafka', owner: 'kafka-4-broker', volumes: ['v4'] }
    vi.mocked(readLiveSchedulerZnodes).mockResolvedValueOnce([task])

    expect(listMissingAcceptances(await plan())).toEqual(['lose-volumes'])
  })

  test('names what was changed in Marathon and gets lost, until options set it', async () => {
    await cluster.put('/kafka', { env: { ...objectAt(kafka(), 'env'), POD_COUNT: '5' } })
    const options = optionsFile(JSON.stringify({ service: { password, count: 5 } }))

    expect(noteTexts(await plan()).join()).toContain('lost unless you set it with --options: env.POD_COUNT.')
    expect(noteTexts(await plan({ options })).join()).not.toContain('POD_COUNT')
  })

  test("says that it can't tell, once the installed version has left the repository", async () => {
    withdraw(installed)

    expect(noteTexts(await plan()).join()).toContain("dcosctl can't tell")
  })
})

describe('it refuses', () => {
  test('a version without a direct step, and names the way around', async () => {
    expect(await refusal({ to: newest })).toMatchInlineSnapshot(`
      "kafka allows no direct step from 2.3.0-1.1.0 to 2.10.0-2.4.0.
      first:  dcosctl frameworks upgrade /kafka --to 2.4.0-1.1.1
      then:  dcosctl frameworks upgrade /kafka --to 2.10.0-2.4.0"
    `)
  })

  test('a version without any way, unless a person gives a reason', async () => {
    withdraw(next)

    const accept = ['undocumented-path']
    expect(await refusal({ accept, reason: ' ' })).toContain('no way around')
    expect(await refusal({ accept: ['lose-volumes'], reason: 'tried' })).toContain('no way around')
    expect((await plan({ accept, reason: 'tried' })).accepted).toMatchObject([
      { what: 'undocumented-path', reason: 'tried' },
    ])
  })

  test.each([installed, '1.0', '9.9'])('the version %s, whatever the reason', async to => {
    expect(await refusal({ to, accept: ['undocumented-path'], reason: 'tried' })).toContain(
      `in the repositories: ${newest}, ${next}.`,
    )
  })

  test('what is no package, or in no repository', async () => {
    await cluster.put('/web', { cmd: 'serve' })
    cluster.cosmos.packages = []

    expect(await refusal({}, 'web')).toContain('/web was not installed from a package.')
    expect(await refusal({}, 'other')).toContain('Marathon has no app /other.')
    expect(await refusal()).toContain('No repository of the cluster has this package.')
  })

  test.each<[JsonObject, string]>([
    [{ minDcosReleaseVersion: '2.2' }, 'needs DC/OS 2.2 or newer'],
    [{ manager: { packageName: 'kubernetes' } }, 'Only the package kubernetes can upgrade /kafka'],
    [{ marathon: { v2AppMustacheTemplate: btoa('{{service.password}}') } }, 'answered /package/render with 400'],
  ])('a release with %j', async (fields, message) => {
    changeNext(fields)

    expect(await refusal()).toContain(message)
  })

  test.each([
    [`{"service": {"count": "${password}"}}`, '/service/count (type)'],
    ['{"service": {"name": "other"}}', 'kafka would be renamed to other'],
    [`{"password": ${password}`, 'is not a JSON object'],
    ['[]', 'is not a JSON object'],
  ])('the options %s', async (text, message) => {
    expect(await refusal({ options: optionsFile(text) })).toContain(message)
  })

  test("options that can't be read, or not twice", async () => {
    expect(await refusal({ options: join(scratch(), 'missing.json') })).toContain("can't be read")
    expect(await refusal({ options: '/dev/null' })).toContain('must be a regular file')
  })

  test('an app without stored options, until a file has them', async () => {
    const { DCOS_PACKAGE_OPTIONS: _, ...labels } = objectAt(kafka(), 'labels')
    await cluster.put('/kafka', { labels })
    expect(await refusal()).toMatch(/no stored options.*--options FILE/s)

    await (await deployment({ options: optionsFile('{"service": {"password": "new"}}') })).perform()

    expect(kafka()).toMatchObject({ env: { PACKAGE_VERSION: next, PASSWORD: 'new' } })
  })
})

describe('the deployment', () => {
  test('keeps the options, and is found again', async () => {
    const { look, perform } = await deployment()
    expect(await look()).toBe('absent')

    expect(await perform()).toBe(`/kafka matches kafka ${next}, instances: 1`)

    expect(await look()).toBe('in-place')
    expect(kafka()).toMatchObject({ env: { PACKAGE_VERSION: next, PASSWORD: password } })
  })

  test('rounds no 64-bit option', async () => {
    await plan({ options: optionsFile('{"flush": 9223372036854775807}') })

    expect(cluster.sentToCosmos.join()).toContain('9223372036854775807')
  })

  test('stops if the app, the file or the package changed after the plan', async () => {
    const options = optionsFile('{}')
    const { look, perform } = await deployment({ options })

    await cluster.put('/kafka', { cpus: 0.2 })
    expect(await look()).toEqual({ unclear: expect.stringContaining('/kafka was changed') })
    writeFileSync(options, '{"other": 1}')
    await expect(perform()).rejects.toThrow('options.json was changed')
    changeNext({ description: 'built again' })
    await expect(perform()).rejects.toThrow(`the package kafka ${next} was changed`)
    expect(cluster.marathon.changes).toEqual([])
  })

  test('that Marathon does not end says what the plan waits for, and is not rolled back', async () => {
    const { perform } = await deployment()
    cluster.marathon.state.cancel = async () => undefined
    cluster.plans.deploy = { steps: ['PREPARED'] }

    await expect(perform()).rejects.toThrow(/has not ended.*waits for kafka-0:\[broker\] \(PREPARED\)/)
    expect(cluster.marathon.changes).toEqual(['PUT /v2/apps/kafka?partialUpdate=false'])
  })

  test('of a scheduler that is no package also says why its settings were rejected', async () => {
    const file = optionsFile(JSON.stringify({ id: '/own', ...schedulerApp('own', { POD_COUNT: '2' }) }))
    await cluster.put('/own', schedulerApp('own', { POD_COUNT: '3' }))
    const [action] = listSteps(await planAppsApply(cluster.ctx, [file], {}))
      .map(step => step.action)
      .filter(each => each.type === 'put-app')
    cluster.marathon.state.cancel = async () => undefined
    cluster.plans.deploy = { steps: ['COMPLETE'], errors: ["Field: 'PodSpec[name:node]'; Transition: '3' => '2'"] }

    const performed = action && actionHandlers['put-app'].perform({ ...action, within: 0 }, cluster.ctx, contextOf())

    await expect(performed).rejects.toThrow('the plan deploy has errors (PodSpec[name:node])')
    expect(
      await plansCompleteCheck(
        { type: 'plans-complete', app: '/own' },
        cluster.ctx,
        gateContextOf({ signal: contextOf().signal }),
      ),
    ).toMatchObject({
      suggestion: expect.stringMatching(/dcosctl node exec a1 -- curl -sS 127.0.0.21:31\d+\/v1\/plans\/deploy/),
    })
  })
})

describe('the plans of a service', () => {
  const ask = () =>
    plansCompleteCheck(
      { type: 'plans-complete', app: '/kafka' },
      cluster.ctx,
      gateContextOf({ signal: contextOf().signal }),
    )

  test('are complete beside one that only a person starts', async () => {
    cluster.plans['backup-s3'] = { steps: ['WAITING'] }

    expect(await ask()).toMatchObject({ passed: true })
  })

  const error = `Field: 'user'; Transition: 'a' => '${password}'; Message: 'not ${password}'; Fatal: false`
  test.each([
    ['deploy', { steps: ['COMPLETE', 'STARTING', 'PENDING'] }, 'waits for kafka-1:[broker] (STARTING), 1 of 3 done'],
    ['recovery', { steps: ['PENDING', 'PENDING'] }, 'waits for kafka-0:[broker] (PENDING), 0 of 2 done'],
    ['deploy', { steps: ['COMPLETE'], errors: [error, password] }, 'has errors (user, unnamed)'],
  ])('are not complete while %s is %j', async (name, state, message) => {
    cluster.plans[name] = state

    expect(await ask()).toMatchObject({
      passed: false,
      observed: `the plan ${name} ${message}`,
      suggestion: `see the plan:  dcos kafka --name=kafka plan status ${name}`,
    })
  })

  test('are unknown without a plan to deploy, or without a scheduler', async () => {
    delete cluster.plans.deploy
    await expect(ask()).rejects.toThrow('404')

    await cluster.put('/kafka', { instances: 0 })
    await expect(ask()).rejects.toThrow('no scheduler of /kafka is running')
  })
})

test('the simulated Cosmos refuses plain JSON, as the real one does', async () => {
  const headers = { 'content-type': 'application/json', accept: 'application/json' }

  const { status, body } = await cluster.cosmos.answer({
    method: 'POST',
    path: '/package/render',
    headers,
    body: async () => '{}',
  })

  expect(status).toBe(400)
  expect(JSON.parse(String(body)).data.errors).toMatchObject([{ type: 'not_valid' }, { type: 'not_valid' }])
})
