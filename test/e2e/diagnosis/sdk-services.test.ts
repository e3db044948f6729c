// @module-tag extended
// What dcosctl says of an SDK service on real Mesos, from its deployment to its removal. Each test continues the one before.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { realMesosMissing } from '../../lab/real-mesos/install.ts'
import {
  askScheduler,
  listPodVolumes,
  listRunningPods,
  putService,
  setPodReady,
  untilServiceIsComplete,
} from '../../lab/sdk.ts'
import { askMarathon } from '../../lab/volumes.ts'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import { unless } from '../../utils/needs.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const patiently = { timeout: hangLimitMs, interval: 500 }
const name = 'data/cassandra'

describe('an SDK service', unless(labUnavailable({ s3: false }) ?? realMesosMissing()), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator

  async function dcosctl(line: string): Promise<string> {
    const { stdout, stderr } = await operator.dcosctl(line.split(' '))
    return (stdout + stderr).replaceAll(/\s+/g, ' ')
  }
  const untilHealthIs = (code: number) =>
    expect.poll(async () => (await askScheduler(lab, name, 'GET', '/v1/health')).httpStatus, patiently).toBe(code)

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-sdk-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 3, s3: false, mesos: 'real' })
    operator = operatorOf(lab)
    await untilWell(operator)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test('raises no alarm while it is deployed, nor afterwards', async () => {
    await setPodReady(lab, name, 'node-1', false)
    await putService(lab, name, { role: 'data', oneTimeTask: 'repair' })
    expect(await dcosctl('check services-healthy')).toContain(`healthy services-healthy 1, deploying: ${name}`)
    await expect.poll(() => listRunningPods(lab, name), patiently).toHaveLength(2)
    expect(await dcosctl('check services-healthy')).toContain(`healthy services-healthy 1, deploying: ${name}`)

    await setPodReady(lab, name, 'node-1', true)
    await untilServiceIsComplete(lab, name)

    expect(await dcosctl('status')).toContain('SDK services: 1, all healthy')
    expect(await dcosctl('apps lint --live')).not.toContain('maxConsecutiveFailures')
  })

  test('is named while a pod is not ready', async () => {
    await setPodReady(lab, name, 'node-2', false)
    await askScheduler(lab, name, 'POST', '/v1/pod/node-2/restart')
    await untilHealthIs(205)

    expect(await dcosctl('check --all')).toContain(
      `warning services-healthy ${name}: the plan recovery waits for node-2`,
    )
    expect(await dcosctl('status')).toContain(`The service ${name} is unhealthy`)

    await setPodReady(lab, name, 'node-2', true)
    await untilServiceIsComplete(lab, name)
  })

  test('whose app was deleted by mistake comes back with its volumes, by the first advice', async () => {
    const volumes = await listPodVolumes(lab, name)
    expect((await operator.dcosctl(['backup'])).exit).toBe(0)
    await askMarathon(lab, 'DELETE', `/v2/apps/${name}`)
    await expect.poll(() => dcosctl('status'), patiently).toContain(`Mesos has lost the scheduler of ${name}`)
    const [, restore] =
      /Try this: \* [^*]*? dcosctl (restore \S+ --only service:\S+)/.exec(await dcosctl('status')) ?? []

    expect(await dcosctl(`${restore} --confirm lab`)).toContain('finished')

    await untilServiceIsComplete(lab, name)
    expect(await listPodVolumes(lab, name)).toEqual(volumes)
  })

  test('whose app was deleted is cleaned up by following the refusal', async () => {
    await askMarathon(lab, 'DELETE', `/v2/apps/${name}`)
    const cleanUp = `frameworks cleanup ${name} --reason gone`
    await expect.poll(() => dcosctl(`${cleanUp} --plan`), patiently).toContain('Mesos still has 3 tasks')
    const [, node = '', script = ''] =
      /dcosctl node exec (\S+) -- '([^']+)'/.exec(await dcosctl(`${cleanUp} --plan`)) ?? []

    expect((await operator.dcosctl(['node', 'exec', node, '--', script])).exit).toBe(0)

    await expect.poll(() => listRunningPods(lab, name), patiently).toEqual([])
    expect(await dcosctl(`${cleanUp} --confirm lab`)).toContain('finished')
    await expect.poll(() => listPodVolumes(lab, name), patiently).toEqual([])
  })
})
