// @module-tag extended
// A trial start where chroot and env start a child in place of becoming it.
import { expect, onTestFinished, test } from 'vitest'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite } from '../helpers/ensemble-site.ts'
import { restart } from '../helpers/ensemble-upgrades.ts'
import { expectExit } from '../helpers/maintenance.ts'

test('a server is tried and restarted', unless(labUnavailable({ s3: false })), async () => {
  const site = await openSite(1, { system: 'rust-tools' })
  onTestFinished(() => site.close())
  await startEnsemble(site.lab, ['zk1'], { version: '3.8.6', archive: 'link' })

  const output = await expectExit(await site.operatorFor('zk1'), 0, restart('zk1', '--accept', 'outage'))

  expect(output).toContain('Start a trial copy')
  expect(output).not.toMatch(/left out|not tried on/)
})
