// @module-tag extended
// An operator loses the instance of a volume by a restore, and types only what dcosctl prints. Judged by the agents' disks.
import { describe, expect, test } from 'vitest'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { realMesosMissing } from '../../lab/real-mesos/install.ts'
import {
  askScheduler,
  listRunningPods,
  readPodFiles,
  startService,
  untilServiceIsComplete,
  writePodFiles,
} from '../../lab/sdk.ts'
import {
  askMarathon,
  killAppTasks,
  listVolumeFolders,
  readVolumeFiles,
  startAppWithVolume,
  untilAppRuns,
  writeVolumeFile,
} from '../../lab/volumes.ts'
import { unless } from '../../utils/needs.ts'
import { recoverySite } from '../helpers/recovery-site.ts'

const missing = labUnavailable({ s3: false }) ?? realMesosMissing() ?? databasesMissing()
const patiently = { timeout: 60_000, interval: 500 }

describe('after a restore from before a volume', unless(missing), () => {
  const site = recoverySite({ masters: 1, agents: 3 })
  const { type } = site
  const confirmed = (command: string, exit = 0) => type(`${command} --confirm lab`, exit)

  /** Returns the commands that `status` then prints. No step can be left out on the way there. */
  async function restoreKeepingVolumes(expectFiles: () => void) {
    const restore = 'restore latest --only zookeeper'
    const refusal = await confirmed(restore, 10)
    const [flags = ''] = /--keep-volumes( --accept \S+)*/.exec(refusal) ?? expect.unreachable(refusal)
    expect(flags).not.toContain('lose-volumes')
    expectFiles()

    const ending = await confirmed(`${restore} ${flags} --reason test`, 3)

    expect(ending).toMatch(/are not back.*dcosctl status/)
    expectFiles()
    const status = await type('status')
    expect(status).not.toMatch(/node exec|path:|BACKUP|RUN/)
    const [activate = ''] = status.match(/(?<=dcosctl )node activate( a\d)+/) ?? []
    return { restores: status.match(/(?<=dcosctl )restore \S+ --only \S+/g) ?? [], activate }
  }

  /** Leaves out each restore, and then the activation. */
  async function follow(
    { restores, activate }: Awaited<ReturnType<typeof restoreKeepingVolumes>>,
    expectFiles: () => void,
  ) {
    for (const restore of restores) {
      expect(await confirmed(activate, 10)).toContain('--accept lose-volumes')
      expect(await confirmed(restore)).toContain('dcosctl node activate')
      expectFiles()
    }
    await confirmed(activate)
  }

  test('a replaced and a new app run on their files again', async () => {
    const { lab } = site
    const apps = ['/data/replaced', '/new/eu/orders']
    await startAppWithVolume(lab, '/data/replaced', { agent: 'a2' })
    const [first] = listVolumeFolders(lab)
    await type('backup')
    await killAppTasks(lab, '/data/replaced', { wipe: true })
    await expect.poll(() => listVolumeFolders(lab).map(({ id }) => id === first?.id), patiently).toEqual([false])
    await untilAppRuns(lab, '/data/replaced')
    await startAppWithVolume(lab, '/new/eu/orders', { agent: 'a2' })
    for (const id of apps) writeVolumeFile(lab, id, 'paid')
    const expectFiles = () => expect(apps.map(id => readVolumeFiles(lab, id))).toEqual([['paid'], ['paid']])

    const commands = await restoreKeepingVolumes(expectFiles)
    expect(commands.restores).toHaveLength(2)
    await startAppWithVolume(lab, '/data/later', { container: null })
    await follow(commands, expectFiles)

    for (const id of [...apps, '/data/later']) await untilAppRuns(lab, id)
    expectFiles()
    await type('check volumes-known')
    for (const id of apps) await askMarathon(lab, 'DELETE', `/v2/apps${id}`)
    await expect.poll(() => listVolumeFolders(lab), patiently).toEqual([])
  })

  test('an SDK service with a replaced and a new pod runs on its files again', async () => {
    const { lab } = site
    const [name, options] = ['data/cassandra', { role: 'data', allowsDecommission: true, oneTimeTask: 'repair' }]
    await startService(lab, name, { ...options, pods: 2 })
    await type('backup')
    // With a pod on every agent, the replaced one stays on its agent, and its old volume goes at once.
    await startService(lab, name, { ...options, pods: 3 })
    writePodFiles(lab, name, 'old')
    await askScheduler(lab, name, 'POST', '/v1/pod/node-1/replace')
    await expect.poll(() => readPodFiles(lab, name), patiently).toEqual(['old', undefined, 'old'])
    await untilServiceIsComplete(lab, name)
    writePodFiles(lab, name, 'rows')
    const expectFiles = () => expect(readPodFiles(lab, name)).toEqual(['rows', 'rows', 'rows'])
    expect(await confirmed(`restore latest --only marathon:/${name} --how overwrite`, 10)).toMatch(
      /newer than the backup.*node-2-server.*--accept lose-volumes/,
    )

    const commands = await restoreKeepingVolumes(expectFiles)
    expect(commands.restores).toEqual([expect.stringContaining(`service:${name}`)])
    await follow(commands, expectFiles)

    await expect
      .poll(async () => (await listRunningPods(lab, name)).filter(pod => pod.isReady), patiently)
      .toHaveLength(3)
    await untilServiceIsComplete(lab, name)
    expectFiles()
    await type('check volumes-known')
  })

  test('with ZooKeeper down, a whole restore is one command, and the service keeps its pods', async () => {
    const pods = await listRunningPods(site.lab, 'data/cassandra')
    await type('backup')
    await site.on('m1', 'systemctl stop dcos-exhibitor')
    await expect.poll(() => site.on('m1', 'curl -fso /dev/null m1:5050/state; echo $?'), patiently).not.toBe('0')

    expect(await confirmed('restore latest --only zookeeper')).toContain("Can't tell which services restart")

    await untilServiceIsComplete(site.lab, 'data/cassandra')
    await expect.poll(() => listRunningPods(site.lab, 'data/cassandra'), patiently).toEqual(pods)
  })
})
