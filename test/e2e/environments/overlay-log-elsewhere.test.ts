// @module-tag extended
// mesos_master_work_dir leaves the overlay's log behind. Only the simulated Mesos has an overlay.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { mastersOf, onNode } from '../helpers/lab-cluster.ts'
import { expectExit } from '../helpers/maintenance.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const [usual, moved] = ['/var/lib/dcos/mesos/master', '/data/mesos-master']

describe('masters whose work directory is on another disk', unless(labUnavailable({ s3: false })), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-overlay-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 1, s3: false, mesos: 'simulated' })
    operator = operatorOf(lab)
    await untilWell(operator)
    const move = `set -e; systemctl stop dcos-mesos-master; mkdir -p ${moved} /etc/mesosphere/mesos
      mount -t tmpfs -o mode=755 tmpfs ${moved}; mv ${usual}/replicated_log ${moved}/
      echo MESOS_WORK_DIR=${moved} >>/etc/mesosphere/mesos/master.env`
    for (const script of [move, 'systemctl start dcos-mesos-master || true'])
      await Promise.all(mastersOf(lab).map(node => onNode(lab, node, script)))
    await untilWell(operator)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test.each(['files', 'stopped'])("a backup by the way %s has the overlay's log", async way => {
    await expectExit(operator, 0, ['backup', '--way', way])

    expect(await expectExit(operator, 0, ['backup', 'show', 'latest', '--json'])).toContain('overlay_replicated_log')
  })

  test('a restore replaces it where the module reads it', async () => {
    await expectExit(operator, 0, ['restore', 'latest', '--only', 'replicated-log', '--confirm', 'lab'])

    for (const node of mastersOf(lab)) {
      await onNode(lab, node, `ls ${usual}/.dcosctl-restore-*/old/overlay_replicated_log/CURRENT`)
      expect((await onNode(lab, node, `ls ${moved}`)).trim()).toBe('replicated_log')
    }
    await untilWell(operator)
  })
})
