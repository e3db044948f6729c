// @module-tag extended
// @module-tag alone
// @module-tag long
// Trial starts beside live servers that clients keep busy.
import { describe, expect, onTestFinished, test } from 'vitest'
import { archivesUnavailable, ensureArchive } from '../../lab/archive/archive.ts'
import { startCounter } from '../../lab/counter/counter.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { startLoad } from '../../lab/load/load.ts'
import { unless } from '../../utils/needs.ts'
import { openSite } from '../helpers/ensemble-site.ts'
import { archiveFlags, succeedsAfterTrials } from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'

async function rehearseUnderLoad(prepareHost = ':'): Promise<void> {
  const site = await openSite(3)
  onTestFinished(() => site.close())
  const ensemble = await startEnsemble(site.lab, ['zk1', 'zk2', 'zk3'], { version: '3.8.6', archive: 'link' })
  const [operator, counter, load] = await Promise.all([
    site.operatorFor('zk1'),
    startCounter(ensemble),
    startLoad(ensemble, { pauseMs: 5 }),
  ])
  await onNode(site.lab, 'zk1', prepareHost)

  await succeedsAfterTrials(operator, 'upgrade', ...archiveFlags(ensureArchive('3.9.5')), '--rehearse')

  await load.stop()
  expect(await counter.report()).toMatchObject({ lost: [], expiredSessions: 0, elections: 0, totalOutageMs: 0 })
}

describe(
  'all trials end, and the live servers keep their leader and their sessions',
  unless(labUnavailable({ s3: false }) ?? archivesUnavailable('3.8.6', '3.9.5')),
  () => {
    test('while clients write', () => rehearseUnderLoad())

    // The loops take every processor of this machine, also from the labs of other tests.
    test('also if no processor is idle', { tags: ['endurance'] }, () =>
      rehearseUnderLoad(`for _ in $(seq "$(nproc)"); do systemd-run --quiet sh -c 'while :; do :; done'; done`),
    )
  },
)
