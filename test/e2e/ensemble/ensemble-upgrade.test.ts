// The upgrade of real servers that CI runs: one step, while a client counts and other units depend on ZooKeeper's.

import { readFileSync, writeFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { archivesUnavailable } from '../../lab/archive/archive.ts'
import { startCounter } from '../../lab/counter/counter.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { expectShortRun, listBegunNodes } from '../../utils/screen.ts'
import { openSite, succeeds } from '../helpers/ensemble-site.ts'
import {
  confirm,
  expectRounds,
  steadySeconds,
  succeedsAfterTrials,
  unwrap,
  upgradeTo,
} from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'

test(
  'from 3.9.7 to 3.10.0, no write is lost, no session expires, one member is down at most, and the leader changes once',
  unless(labUnavailable({ s3: false }) ?? archivesUnavailable('3.9.7', '3.10.0')),
  async () => {
    const site = await openSite(3, { steadySeconds })
    onTestFinished(() => site.close())
    const ensemble = await startEnsemble(
      site.lab,
      ['zk1', 'zk2', 'zk3'],
      { version: '3.9.7', archive: 'link' },
      {
        zk2: { archive: 'folder', owner: 'user', dataDir: '/opt/zookeeper/data', ownJar: true },
      },
    )
    const [operator, counter] = await Promise.all([site.operatorFor('zk1'), startCounter(ensemble)])
    const onZk2 = (script: string) => onNode(site.lab, 'zk2', script)
    const startDependent = (name: string, dependency: string) =>
      onZk2(`systemd-run --unit=${name} -p ${dependency}=zookeeper.service -p After=zookeeper.service sleep infinity`)
    await Promise.all([
      startDependent('broker', 'Requires'),
      startDependent('part', 'PartOf'),
      startDependent('bound', 'BindsTo'),
    ])
    const dependents = () => onZk2('systemctl show -p ActiveState -p MainPID broker part')
    const before = await dependents()
    expect(before.match(/=active/g)).toHaveLength(2)

    // A bound unit can't keep running, so the first checks wait. Here they don't wait long.
    const settings = readFileSync(operator.configPath, 'utf8')
    writeFileSync(operator.configPath, settings.replace(/within: \d+s/, 'within: 1s'))
    const restart = await operator.dcosctl(['node', 'restart', '--members', '--reason', 'a test', ...confirm])
    expect(restart.exit).not.toBe(0)
    expect(unwrap(restart.stderr)).toContain('zk2: bound.service would stop with zookeeper.service')
    await succeeds(operator, 'run', 'abandon', '--reason', 'a unit is bound')
    writeFileSync(operator.configPath, settings)
    await onZk2('systemctl is-active bound && systemctl stop bound')
    // One that starts with ZooKeeper comes back by itself.
    await onZk2(`cd /etc/systemd/system &&
    printf '%s\\n' '[Unit]' BindsTo=zookeeper.service After=zookeeper.service '[Service]' 'ExecStart=/bin/sleep infinity' '[Install]' WantedBy=zookeeper.service >exporter.service &&
    systemctl enable --now exporter`)

    const screen = await succeedsAfterTrials(operator, ...upgradeTo('3.10.0'))

    expectShortRun(screen, { summary: 2, run: 15 })
    expect(listBegunNodes(screen).toSorted()).toEqual(['zk1', 'zk2', 'zk3'])
    expect(await dependents()).toBe(before)
    expect(await onZk2('systemctl is-active exporter')).toContain('active')
    await expectRounds(ensemble, counter, '3.10.0')
    expect(await onNode(site.lab, 'zk1', 'ls /opt/apache-zookeeper-3.9.7-bin/lib')).toContain('zookeeper-3.9.7.jar')
  },
)
