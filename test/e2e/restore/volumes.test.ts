// @module-tag extended
// No restore, rollback or recovery destroys a persistent volume unless it is told to. Judged by the agents' disks.
import { describe, expect, test } from 'vitest'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { realMesosMissing } from '../../lab/real-mesos/install.ts'
import {
  killAppTasks,
  listVolumeFolders,
  readVolumeFiles,
  scaleApp,
  startAppWithVolume,
  untilAppRuns,
  writeVolumeFile,
} from '../../lab/volumes.ts'
import { unless } from '../../utils/needs.ts'
import { recoverySite } from '../helpers/recovery-site.ts'

const missing = labUnavailable({ s3: false }) ?? realMesosMissing() ?? databasesMissing()
const patiently = { timeout: 60_000, interval: 500 }

describe('the volumes of a new, a scaled, a replaced and a suspended app', unless(missing), () => {
  const site = recoverySite({ masters: 1, agents: 2 })
  const { type } = site
  const apps = ['/data/new', '/data/scaled', '/data/replaced', '/data/suspended']
  const files = () => apps.map(id => readVolumeFiles(site.lab, id))
  const allFiles = [['paid'], ['paid', 'paid'], ['paid'], ['paid']]
  const restore = 'restore latest --only zookeeper --confirm lab'
  const rollBack = () => type(`run rollback ${site.operator.runs().at(-1)} --confirm lab`)

  /** Marathon gets offers of a role only while something of it must start. */
  const deployInTheirRole = (id: string) => startAppWithVolume(site.lab, id, { container: null })

  test('refuse a restore, which names each with its agent and folder', async () => {
    const { lab } = site
    for (const id of ['/data/scaled', '/data/replaced']) await startAppWithVolume(lab, id, { agent: 'a1' })
    const older = listVolumeFolders(lab).map(({ id }) => id)
    await type('backup')
    for (const id of ['/data/new', '/data/suspended']) await startAppWithVolume(lab, id, { agent: 'a1' })
    await scaleApp(lab, '/data/scaled', 2)
    await scaleApp(lab, '/data/suspended', 0)
    await killAppTasks(lab, '/data/replaced', { wipe: true })
    const newer = () => listVolumeFolders(lab).filter(({ id }) => !older.includes(id))
    await expect.poll(() => [newer().length, listVolumeFolders(lab).length], patiently).toEqual([4, 5])
    await untilAppRuns(lab, '/data/replaced')
    for (const id of apps) writeVolumeFile(lab, id, 'paid')

    const refusal = await type(restore, 10)

    expect(refusal).toContain('does not know 4 persistent volumes')
    for (const { appId, id } of newer())
      expect(refusal).toContain(`${appId} on a1: /var/lib/mesos/slave/volumes/roles/data/${id}`)
    expect(await type('restore latest --only path:/marathon/state --how overwrite --confirm lab', 10)).toContain(
      'know 2 persistent',
    )
  })

  test('outlive a restore with --keep-volumes, and the apps run with their files after its rollback', async () => {
    await type(`${restore} --keep-volumes --accept end-newer-tasks --accept app-outage --reason test`, 3)
    await deployInTheirRole('/data/first')

    expect(files()).toEqual(allFiles)
    expect(await type('status')).toMatch(
      /It destroys them as soon as you activate a1.*\/data\/replaced wait for a persistent volume/,
    )
    expect(await type('node activate a1 --confirm lab', 10)).toContain('--accept lose-volumes')
    expect(await type('restore latest --only replicated-log --confirm lab', 10)).toContain('This activates a1')

    await rollBack()

    for (const [id, instances] of [
      ['/data/new', 1],
      ['/data/scaled', 2],
      ['/data/replaced', 1],
    ] as const)
      await untilAppRuns(site.lab, id, instances)
    await scaleApp(site.lab, '/data/suspended', 1)
    expect(files()).toEqual(allFiles)
    await scaleApp(site.lab, '/data/suspended', 0)
    await type('check volumes-known')
  })

  test('outlive a recovery with --keep-volumes, until their loss is accepted', async () => {
    const fingerprints = await site.lose('m1')
    const recover = `recover latest ${fingerprints} --accept empty-machine --accept end-newer-tasks --reason fire --confirm lab`
    expect(await type(recover, 10)).toContain('does not know 4 persistent volumes')

    await type(`${recover} --keep-volumes`)
    await deployInTheirRole('/data/second')

    expect(files()).toEqual(allFiles)
    await type('node activate a1 --accept lose-volumes --reason test --confirm lab')
    await deployInTheirRole('/data/third')
    await expect.poll(files, patiently).toEqual([[], ['paid'], [], []])
  })
})
