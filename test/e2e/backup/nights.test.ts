// @module-tag extended
// The line that cron runs, on real hosts. test/unit/runs/backup-command/nights.test.ts has the rows that need none.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { buildScheduledArgv } from '../../../src/schedule/command-line.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, succeeds } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const silent = { exit: 0, stdout: '', stderr: '' }

async function night({ dcosctl, configPath }: Operator) {
  const command = { launcherPath: '', configPath, maxStartDelay: undefined, waitIfBusy: undefined }
  const ended = await dcosctl(buildScheduledArgv(command).slice(1), { timeout: 240 })
  return { ...ended, stderr: ended.stderr.replaceAll(/\s+/g, ' ') }
}

describe('a night', unless(labUnavailable({ s3: false })), () => {
  test('on DC/OS is silent, and a genconf that has vanished is a gap', async () => {
    const root = mkdtempSync(join(tmpdir(), 'dcosctl-nights-'))
    const lab = await labUp({ dir: join(root, 'lab'), masters: 3, agents: 1, s3: false })
    const operator = operatorOf(lab)
    onTestFinished(async () => {
      await operator.close()
      await lab.down()
      rmSync(root, { recursive: true, force: true })
    })
    await untilWell(operator)
    expect(await night(operator)).toEqual(silent)

    operator.writeFile({ bootstrap: { host: lab.node('m1').address, genconf: '/srv/tidied' } })

    expect(await night(operator)).toMatchObject({ exit: 3, stderr: expect.stringContaining('lacks bootstrap genconf') })
    const { restorable } = JSON.parse(await succeeds(operator, 'backup', 'list', '--json'))
    expect(restorable[1].restores).toContainEqual({ what: 'zookeeper', can: 'yes' })
  })

  test('on an ensemble is silent, and names an unreadable setting once', async () => {
    const site = await openSite(1)
    onTestFinished(() => site.close())
    await startEnsemble(site.lab, ['zk1'], { version: '3.5.10' })
    const operator = await site.operatorFor('zk1')
    expect(await night(operator)).toEqual(silent)

    await onNode(site.lab, 'zk1', 'install -m 600 /dev/null /etc/default/zookeeper')

    const named = expect.stringContaining('/etc/default/zookeeper')
    expect(await night(operator)).toMatchObject({ exit: 0, stderr: named })
    expect(await night(operator)).toEqual(silent)
    for (const command of [['status'], ['backup', 'list']])
      expect((await operator.dcosctl(command)).stdout).toEqual(named)
  })
})
