// The upgrade of real servers that CI runs: one step, while a client counts.
import { expect, onTestFinished, test } from 'vitest'
import { archivesUnavailable } from '../lab/archive/archive.ts'
import { startCounter } from '../lab/counter/counter.ts'
import { startEnsemble } from '../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../lab/lab.ts'
import { unless } from '../utils/needs.ts'
import { openSite, succeeds } from './ensemble-site.ts'
import { expectRounds, steadySeconds, upgradeTo } from './ensemble-upgrades.ts'
import { onNode } from './lab-cluster.ts'

test('from 3.8.6 to 3.9.5, no write is lost, no session expires, one member is down at most, and the leader changes once', {
  timeout: 900_000,
  ...unless(labUnavailable({ s3: false }) ?? archivesUnavailable('3.8.6', '3.9.5')),
}, async () => {
  const site = await openSite(3, { steadySeconds })
  onTestFinished(() => site.close())
  const ensemble = await startEnsemble(
    site.lab,
    ['zk1', 'zk2', 'zk3'],
    { version: '3.8.6', archive: 'link' },
    {
      zk2: { archive: 'folder', owner: 'user', dataDir: '/opt/zookeeper/data', ownJar: true },
    },
  )
  const [operator, counter] = await Promise.all([site.operatorFor('zk1'), startCounter(ensemble)])

  await succeeds(operator, ...upgradeTo('3.9.5'))

  await expectRounds(ensemble, counter, '3.9.5')
  expect(await onNode(site.lab, 'zk1', 'ls /opt/apache-zookeeper-3.8.6-bin/lib')).toContain('zookeeper-3.8.6.jar')
})
