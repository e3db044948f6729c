// @module-tag extended
// The lab's Marathon keeps and destroys persistent volumes as a real one does. Told in order, and judged by the agents' disks.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { unless } from '../utils/needs.ts'
import { type Lab, labUnavailable, labUp } from './lab.ts'
import { realMesosMissing } from './real-mesos/install.ts'
import { listAt, objectAt, parseJson, textAt } from './services/json.ts'
import {
  askMarathon,
  killAppTasks,
  listAppTasks,
  listVolumeFolders,
  readVolumeFiles,
  scaleApp,
  startAppWithVolume,
  untilAppRuns,
  writeVolumeFile,
} from './volumes.ts'

const patiently = { timeout: 60_000, interval: 500 }
const orders = '/data/orders'

describe('volumes on real Mesos', unless(labUnavailable({ s3: false }) ?? realMesosMissing()), () => {
  let folder = ''
  let lab: Lab

  async function onMaster(script: string): Promise<string> {
    const { exit, stdout, stderr } = await lab.node('m1').exec(script, { timeout: 60 })
    if (exit !== 0) throw new Error(`${script}: exit ${exit}: ${stderr}`)
    return stdout
  }
  const znode = (words: string) => onMaster(`/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/${words}`)
  const tasks = () => listAppTasks(lab, orders)
  const files = () => readVolumeFiles(lab, orders)
  const runs = (incarnation: number) => [{ id: expect.stringMatching(`_app.${incarnation}$`), state: 'TASK_RUNNING' }]

  async function tellMesos(type: string, agentId: string): Promise<void> {
    const call = JSON.stringify({ type, [type.toLowerCase()]: { agent_id: { value: agentId } } })
    await onMaster(`curl -fsS -H 'Content-Type: application/json' -d '${call}' m1:5050/api/v1`)
  }

  async function reservedRoles(): Promise<readonly string[]> {
    const agents = listAt(parseJson(await onMaster('curl -fsS m1:5050/slaves')), 'slaves')
    return agents.flatMap(agent => Object.keys(objectAt(agent, 'reserved_resources_full')))
  }

  async function restartMarathonWithout(path: string): Promise<void> {
    await onMaster('systemctl stop dcos-marathon')
    await znode(`remove-znodes.ts m1 2181 ${path}`)
    await onMaster('systemctl start dcos-marathon')
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'volumes-'))
    lab = await labUp({ masters: 1, agents: 2, s3: false, mesos: 'real', dir: join(folder, 'lab') })
  })
  afterAll(async () => {
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test('a task that is killed, suspended or changed comes back to its file', async () => {
    await startAppWithVolume(lab, orders, { agent: 'a2' })
    writeVolumeFile(lab, orders, 'paid')
    const folders = listVolumeFolders(lab)
    expect(folders).toMatchObject([{ agent: 'a2', role: 'data', id: expect.stringMatching(/^data_orders#data#/) }])

    await killAppTasks(lab, orders)
    await expect.poll(tasks, patiently).toMatchObject(runs(2))
    await scaleApp(lab, orders, 0)
    expect(await tasks()).toMatchObject([{ state: 'TASK_KILLED', localVolumes: [{ persistenceId: folders[0]?.id }] }])
    await onMaster('systemctl restart dcos-marathon')
    await scaleApp(lab, orders, 1)
    await startAppWithVolume(lab, orders, { constraints: [], cmd: 'sleep 1d' })

    expect(await tasks()).toMatchObject(runs(4))
    expect([listVolumeFolders(lab), files()]).toEqual([folders, ['paid']])
  })

  test('it waits for its deactivated agent', async () => {
    const agentId = textAt((await tasks())[0], 'slaveId')
    await tellMesos('DEACTIVATE_AGENT', agentId)
    await killAppTasks(lab, orders)
    await sleep(5_000)
    expect(await tasks()).toMatchObject([{ state: 'TASK_KILLED' }])

    await tellMesos('REACTIVATE_AGENT', agentId)

    await expect.poll(tasks, patiently).toMatchObject(runs(5))
    expect(files()).toEqual(['paid'])
  })

  test('the volume of an unknown instance is destroyed, but only once something of its role must start', async () => {
    await scaleApp(lab, orders, 0)
    const listed = await znode('znodes.ts m1:2181 /marathon/state/instance')
    await restartMarathonWithout(/\/marathon\/state\/instance\/\w\/data_orders[\w.-]+/.exec(listed)?.[0] ?? '/none')
    await scaleApp(lab, '/shop/web', 4)
    expect(files()).toEqual(['paid'])

    await askMarathon(lab, 'PUT', '/v2/apps/data/report', { cmd: 'sleep 1d', cpus: 0.1, mem: 32 })

    await expect.poll(files, patiently).toEqual([])
    await expect.poll(reservedRoles, patiently).toEqual([])
    await scaleApp(lab, '/shop/web', 6)
  })

  test('wiping a task, and deleting an app, destroy their volumes', async () => {
    await startAppWithVolume(lab, '/shop/db', { instances: 2 })
    writeVolumeFile(lab, '/shop/db', 'stock')

    await killAppTasks(lab, '/shop/db', { wipe: true })
    await expect.poll(() => readVolumeFiles(lab, '/shop/db'), patiently).toEqual([undefined, undefined])
    await askMarathon(lab, 'DELETE', '/v2/apps/shop/db')

    await expect.poll(reservedRoles, patiently).toEqual([])
    await expect.poll(() => listVolumeFolders(lab), patiently).toEqual([])
  })

  test('an agent that is gone frees the instance, which starts empty on another', async () => {
    await scaleApp(lab, orders, 1)
    writeVolumeFile(lab, orders, 'paid')

    await tellMesos('MARK_AGENT_GONE', textAt((await tasks())[0], 'slaveId'))

    await expect.poll(tasks, patiently).toMatchObject(runs(2))
    expect(files().toSorted()).toEqual(['paid', undefined])
  })

  test('an app that the root group does not name loses its volume to the next leader', async () => {
    await untilAppRuns(lab, orders)

    await restartMarathonWithout('/marathon/state/group/2/root')

    expect(await askMarathon(lab, 'GET', '/v2/apps')).toEqual({ apps: [] })
    // What is left lies on the agent that is gone.
    await expect.poll(files, patiently).toEqual(['paid'])
    expect(await znode('znodes.ts m1:2181 /marathon/state/instance')).not.toContain('data_orders')
  })
})
