// @module-tag extended
// Faults that show only at the next boot. The real systemd says what that would do.
import { readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parseDocument } from 'yaml'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, type Site } from '../helpers/ensemble-site.ts'
import { abandon, unwrap } from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { countBootsFromNow, expectExit, maintain } from '../helpers/maintenance.ts'
import type { Operator } from '../helpers/operator.ts'

describe('a reboot of a member', unless(labUnavailable({ s3: false })), () => {
  let site: Site
  let ensemble: Ensemble
  let operator: Operator
  const reboot = maintain('zk2', '--reboot', 'always')
  const onZk2 = (script: string) => onNode(site.lab, 'zk2', script)
  const dropIns = '/etc/systemd/system/zookeeper.service.d'
  const dropIn = (lines: string) => `mkdir ${dropIns}; printf '[Service]\\n${lines}\\n' >${dropIns}/a.conf`
  const otherUnit = (name: string, lines: string) =>
    `printf '[Unit]\\n${lines}\\n[Service]\\nExecStart=/bin/true\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/${name}.service
    systemctl enable --no-reload ${name}`

  beforeAll(async () => {
    site = await openSite(3, { withinSeconds: 15 })
    ensemble = await startEnsemble(site.lab, ['zk1', 'zk2', 'zk3'], { version: '3.8.6', archive: 'link' })
    operator = await site.operatorFor('zk1')
  })
  afterAll(() => site?.close())

  /** For one test, whose gate can never pass and whose run is abandoned. */
  function shortenPatience(): void {
    const before = readFileSync(operator.configPath, 'utf8')
    const file = parseDocument(before)
    file.setIn(['patience', 'cluster', 'within'], '2s')
    writeFileSync(operator.configPath, String(file))
    onTestFinished(() => writeFileSync(operator.configPath, before))
  }

  // Nobody runs daemon-reload.
  test.each([
    ['a disk that is gone', 'echo /proc/gone /old none bind 0 0 >>/etc/fstab', 'needs /proc/gone for old.mount'],
    ['a disabled unit', 'systemctl disable --no-reload zookeeper', 'a boot would not start zookeeper'],
    [
      'an ordering cycle',
      otherUnit('cycle', 'Before=zookeeper.service\\nAfter=multi-user.target'),
      'a boot may leave out zookeeper',
    ],
    [
      'ports that only the running firewall has open',
      `${otherUnit('netfilter-persistent', '')}; mkdir -p /etc/iptables; printf '*filter\\n:INPUT DROP [0:0]\\nCOMMIT\\n' >/etc/iptables/rules.v4`,
      'the rules in /etc/iptables/rules.v4 would close port 2888 and 3888',
    ],
    [
      'names that cloud-init would take out of /etc/hosts',
      `${otherUnit('cloud-init', '')}; mkdir -p /etc/cloud/templates; echo 'manage_etc_hosts: true' >/etc/cloud/cloud.cfg
      grep -w zk1 /etc/hosts >/etc/cloud/templates/hosts.debian.tmpl`,
      'write /etc/hosts without zk3',
    ],
    ['a folder in /run', `mkdir /run/zk; ${dropIn('WorkingDirectory=/run/zk')}`, '/run/zk'],
    [
      'a pid file that nobody can write',
      dropIn('Type=forking\\nPIDFile=/run/gone/pid\\nExecStart=\\nExecStart=/opt/zookeeper/bin/zkServer.sh start'),
      'writes no /run/gone/pid',
    ],
    ['a protection that Java fails with', dropIn('MemoryDenyWriteExecute=yes'), 'restrictions of its unit'],
  ])('does not happen with %s', async (_, plant, says) => {
    const countBoots = await countBootsFromNow(site.lab)
    onTestFinished(async () => {
      await onZk2(`rm -rf ${dropIns} /run/zk /etc/cloud; find /etc/systemd -name cycle.service -delete -o -name 'netfilter-*' -delete
 sed -i /gone/d /etc/fstab; systemctl enable zookeeper`)
      await operator.dcosctl(abandon)
    })
    shortenPatience()
    await onZk2(plant)

    expect(unwrap(await expectExit(operator, 20, reboot))).toContain(says)
    expect(await countBoots()).toEqual({})
  })

  test('happens with a start that writes zoo.cfg again, and says what was not tried', async () => {
    const config = '/opt/zookeeper/conf/zoo.cfg'
    const start = `ExecStart=\\nExecStart=/bin/sh -c "cat /etc/zoo.template >${config}; exec /opt/zookeeper/bin/zkServer.sh start-foreground"`
    await onZk2(`cp ${config} /etc/zoo.template; chown zookeeper ${config}; ${dropIn(start)}`)
    onTestFinished(async () => void (await onZk2(`rm -r ${dropIns}`)))

    expect(unwrap(await expectExit(operator, 0, reboot))).toContain('each start writes zoo.cfg again')
  })

  test('happens after a trial if its data is on a bind mount', async () => {
    await onZk2(`systemctl stop zookeeper; mv /var/lib/zookeeper /srv/zk; mkdir /var/lib/zookeeper
      echo /srv/zk /var/lib/zookeeper none bind 0 0 >>/etc/fstab; mount /var/lib/zookeeper; systemctl start zookeeper`)
    await ensemble.untilServing()

    expect(await expectExit(operator, 0, reboot)).not.toContain('not tried')
  })

  test('happens if tmpfiles makes that folder, and names the mount that was lost', async () => {
    await onZk2(`${dropIn('WorkingDirectory=/run/zk\\nNoNewPrivileges=yes')}; echo 'd /run/zk 755 zookeeper' >/etc/tmpfiles.d/zk.conf
      mkdir /srv/spare; mount -t tmpfs spare /srv/spare`)

    const said = unwrap(await expectExit(operator, 0, reboot))

    expect(said).toContain("not tried on zk2: its unit's NoNewPrivileges=")
    expect(said).toContain('/srv/spare is no longer mounted')
  })
})
