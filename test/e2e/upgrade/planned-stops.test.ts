// @module-tag extended
// An upgrade that stops where it is told: first the way back from there, as the pause says, and then the way on.
import { describe, expect, test } from 'vitest'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { agentsOf, mastersOf, versionOn } from '../helpers/lab-cluster.ts'
import { untilWell } from '../helpers/operator.ts'
import { recoverySite } from '../helpers/recovery-site.ts'

describe(
  `with ${bestMesos()} Mesos, planned stops`,
  unless(labUnavailable({ s3: false }) ?? databasesMissing()),
  () => {
    const site = recoverySite({ masters: 3, agents: 2 })
    const readVersions = () =>
      Promise.all([...mastersOf(site.lab), ...agentsOf(site.lab)].map(node => versionOn(site.lab, node)))
    const [old, fresh] = ['2.1.1', '2.2.1']

    test('after the masters, the printed way back works, although a task has started since', async () => {
      const tasks = await site.readTasks()
      const said = await site.type('upgrade --pause-after masters --confirm lab', 26)
      expect(await readVersions()).toEqual([fresh, fresh, fresh, old, old])
      const [abandon, recover] = [...said.matchAll(/dcosctl ((?:run abandon|recover) .*?--reason) '…'/g)].map(
        ([, line]) => `${line} test`,
      )
      if (!abandon || !recover) expect.unreachable(`no way back in: ${said}`)

      await site.expectWorkingCluster('/since')
      await site.type(abandon)
      await site.type(`${recover.replaceAll(' \\', '')} --confirm lab`)

      expect(await readVersions()).toEqual([old, old, old, old, old])
      await expect.poll(site.readTasks, { timeout: 60_000, interval: 1000 }).toEqual(tasks)
      await site.expectWorkingCluster('/back')
    })

    test('an app is deployed there, and the run goes on to the canary and to its end', async () => {
      await untilWell(site.operator, 180)
      const plan = `${site.folder}/plan.json`
      await site.type(`upgrade --pause-after masters --pause-after canaries --plan --out ${plan}`)
      await site.type(`upgrade ${plan} --confirm lab`, 26)

      await site.expectWorkingCluster('/tried')

      expect(await site.type('run resume', 26)).toContain('The way back is closed')
      expect(await readVersions()).toEqual([fresh, fresh, fresh, fresh, old])
      await site.type('run resume')
      expect(await readVersions()).toEqual([fresh, fresh, fresh, fresh, fresh])
      await site.expectWorkingCluster('/after')
    })
  },
)
