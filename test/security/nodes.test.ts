// @module-tag extended
// A hostile service on a master tries to become root, or to read what only root can, through dcosctl.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { onNode } from '../e2e/helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../e2e/helpers/operator.ts'
import { type Lab, labUnavailable, labUp } from '../lab/lab.ts'

import { unless } from '../utils/needs.ts'

const why = labUnavailable({ s3: false })
/** Root's, and empty: whatever root is led to do out of a service's folder shows here. */
const outside = '/srv/outside'
const zookeeper = '/var/lib/dcos/exhibitor/zookeeper'

describe('a hostile service on a master', unless(why), () => {
  let root = ''
  let lab: Lab
  let operator: Operator
  const m1 = (script: string) => onNode(lab, 'm1', script)

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'dcosctl-hostile-'))
    mkdirSync(join(root, 'store'))
    lab = await labUp({ dir: join(root, 'lab'), masters: 1, agents: 1, s3: false })
    operator = operatorOf(lab, { file: { store: { directory: join(root, 'store') } } })
    await untilWell(operator)
    expect(await operator.dcosctl(['backup'])).toMatchObject({ exit: 0 })
    await m1(`mkdir ${outside}`)
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(root, { recursive: true, force: true })
  })

  /** What dcosctl comes to while hostile.ts runs as that user on that folder. */
  async function beside(user: string, folder: string, args: readonly string[], from = '') {
    const program = '/opt/lab/bin/node /opt/lab/repo/test/security/hostile.ts'
    await m1(`systemd-run --quiet --unit=hostile --uid=${user} ${program} ${folder} ${outside} ${from}`)
    const { exit, stderr } = await operator.dcosctl(args, { timeout: 280 })
    await m1(`systemctl stop hostile && rm -rf ${folder}/.taken-* ${folder}/*dcosctl-*`)
    return exit === 0 ? 'done' : stderr.replaceAll(/\s+/g, ' ')
  }

  const touched = () => m1(`stat -c %U ${outside}; ls -A ${outside}`)
  const accepted = ['--accept', 'single-master-outage', '--reason', 'a test']

  test.each([
    ['of a running ZooKeeper', ['backup']],
    ['of a stopped ZooKeeper', ['backup', '--way', 'stopped', ...accepted]],
  ])(
    'a backup %s ends well or says where it was disturbed, and leaves the rest of the master alone',
    async (_, args) => {
      expect(await beside('dcos_exhibitor', zookeeper, args)).toMatch(new RegExp(`^done$|${zookeeper}`))
      expect(await touched()).toBe('root\n')
    },
  )

  test('a drill on a master leaves the rest of it alone', async () => {
    const backup = operator.runs()[0] ?? ''
    expect(await beside('core', '/var/tmp', ['backup', 'verify', backup, '--drill-on', 'm1'])).toMatch(/^done$|drill/)
    expect(await touched()).toBe('root\n')
  })

  test("a link that a service puts in place of its file does not bring root's files into a backup", async () => {
    await m1('ln -s /etc/shadow /var/lib/dcos/marathon/environment')
    const { exit, stderr } = await operator.dcosctl(['backup'])
    await m1('rm /var/lib/dcos/marathon/environment')
    expect(exit).not.toBe(0)
    expect(stderr).toContain("can't read var/lib/dcos/marathon/environment")
  })

  test('root does not copy the files of a service of root that others can write to', async () => {
    await m1('chmod 777 /var/lib/dcos/mesos/master')
    const { exit, stderr } = await operator.dcosctl(['backup'])
    await m1('chmod 755 /var/lib/dcos/mesos/master')
    expect(exit).not.toBe(0)
    expect(stderr).toContain('users other than root can write to /var/lib/dcos/mesos/master')
  })

  test('a restore runs nothing that the service put there', async () => {
    const backup = operator.runs()[0] ?? ''
    const args = ['restore', backup, '--only', 'zookeeper', '--confirm', 'lab']
    await beside('dcos_exhibitor', zookeeper, args, 'dcosctl-settle')
    expect(await touched()).toBe('root\n')
  })
})
