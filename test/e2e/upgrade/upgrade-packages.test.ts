// @module-tag extended
// Packages upgraded on real Mesos, with a simulated Cosmos and scheduler. Each test continues the one before.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { realMesosMissing } from '../../lab/real-mesos/install.ts'
import { setPodReady, untilServiceIsComplete } from '../../lab/sdk.ts'
import { SimulatedCosmos } from '../../lab/services/cosmos-api.ts'
import { unless } from '../../utils/needs.ts'
import { expectEnding } from '../helpers/ending.ts'
import { appsNow, putApp } from '../helpers/lab-apps.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const password = 'correct-horse-battery'
const options = { service: { password } }
const [oldest, between, newest] = ['2.3.0-1.1.0', '2.4.0-1.1.1', '2.10.0-2.4.0'] as const

describe('frameworks upgrade', unless(labUnavailable({ s3: false }) ?? realMesosMissing()), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator
  let printed = ''

  async function dcosctl(line: string, exit = 0) {
    const ended = await operator.dcosctl(line.split(' '))
    printed += ended.stdout + ended.stderr
    expect(ended.exit, ended.stdout + ended.stderr).toBe(exit)
    return ended
  }
  const start = (node: string, service: string) =>
    onNode(lab, node, `systemd-run /opt/lab/bin/node /opt/lab/repo/test/lab/services/${service}`)
  const app = async (id: string) => (await appsNow(lab)).get(id)

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-packages-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 1, s3: false, mesos: 'real' })
    operator = operatorOf(lab)
    await untilWell(operator)
    const cosmos = new SimulatedCosmos(async () => null)
    for (const [packageName, packageVersion] of Object.entries({ kafka: oldest, jenkins: '3.5.4' }))
      await putApp(lab, `/${packageName}`, cosmos.render({ packageName, packageVersion, options }))
    await untilServiceIsComplete(lab, 'kafka')
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test('the list has the packages even without Cosmos, and their upgrades with it', async () => {
    expect((await dcosctl('frameworks upgrade')).stdout).toMatch(/kafka 2.3.0-1.1.0 +unknown.*port\s7070/s)
    await start('m1', 'cosmos.ts')
    await until('Cosmos listens', 30, async () => (await lab.node('m1').exec('curl -s 127.0.0.1:7070')).exit === 0)

    const { stdout } = await dcosctl('frameworks upgrade --dcos 2.2.1 --json')

    expect(JSON.parse(stdout).packages).toMatchObject([
      { app: '/jenkins', upgradesTo: ['3.6.0'], needsUpgrade: 'no' },
      { app: '/kafka', upgradesTo: [between], needsUpgrade: 'yes' },
    ])
  })

  test('a package without plans is upgraded with its options, and other apps keep their tasks', async () => {
    const other = await app('/shop/web')

    await dcosctl('frameworks upgrade jenkins --confirm lab')

    expect(await app('/jenkins')).toMatchObject({ env: { VERSION: '3.6.0', PASSWORD: password } })
    expect(other?.tasks).toHaveLength(3)
    expect(await app('/shop/web')).toEqual(other)
  })

  test('a version that allows no direct step is refused with the way around, and a plan changes nothing', async () => {
    const [before, runs] = [await app('/kafka'), operator.runs()]

    const ended = await dcosctl(`frameworks upgrade kafka --to ${newest} --confirm lab`, 10)
    await dcosctl('frameworks upgrade kafka --plan')

    expectEnding(ended, { exit: 10, says: [`first: dcosctl frameworks upgrade /kafka --to ${between}`] })
    expect([await app('/kafka'), operator.runs()]).toEqual([before, runs])
  })

  test('a plan that hangs pauses the run and names its task; resumed, it ends with the same scheduler', async () => {
    await setPodReady(lab, 'kafka', 'kafka-1', false)
    const ended = await dcosctl(`frameworks upgrade kafka --to ${between} --timeout 40s --confirm lab`, 20)
    expectEnding(ended, { exit: 20, says: ['waits for kafka-1:[broker] (STARTED), 1 of 3 done'] })
    const paused = await app('/kafka')
    await dcosctl('frameworks upgrade kafka --confirm lab', 11)

    await setPodReady(lab, 'kafka', 'kafka-1', true)
    await dcosctl('run resume')

    expect(paused).toMatchObject({ env: { PACKAGE_VERSION: between, PASSWORD: password } })
    expect(await app('/kafka')).toEqual(paused)
  })

  test('the next step is allowed now; its backup has the old state, and takes the app back', async () => {
    await dcosctl(`frameworks upgrade kafka --to ${newest} --confirm lab`)
    expect(await app('/kafka')).toMatchObject({ env: { PACKAGE_VERSION: newest } })

    const { stdout } = await dcosctl('restore latest --only path:/dcos-service-kafka --how overwrite --plan')
    await dcosctl('restore latest --only marathon:/kafka --how overwrite --confirm lab')

    expect(stdout).toMatch(/kafka: 3 of 3 instances.*Will update the data of/s)
    expect(await app('/kafka')).toMatchObject({ env: { PACKAGE_VERSION: between, PASSWORD: password } })
  })

  test('no output and no journal contains the options', async () => {
    const all = printed + JSON.stringify(await Promise.all(operator.runs().map(run => operator.journalOf(run))))

    expect(all).toContain('plans-complete')
    for (const secret of [password, btoa(JSON.stringify(options))]) expect(all).not.toContain(secret)
  })
})
