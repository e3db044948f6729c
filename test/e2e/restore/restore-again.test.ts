// @module-tag extended
// A whole restore ends the session that holds its own lock. Whether the run has noticed that by its end is a race.
// test/unit/cluster/lock/release.test.ts forces the bad side of it.
import { readFileSync, writeFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, restoreAll, succeeds } from '../helpers/ensemble-site.ts'

const options = unless(labUnavailable({ s3: false }))

test('10 whole restores in a row leave no lock', options, async () => {
  const site = await openSite(1)
  onTestFinished(() => site.close())
  await startEnsemble(site.lab, ['zk1'], { version: '3.9.5' })
  const operator = await site.operatorFor('zk1')
  // The longer the session, the later the run notices.
  const file = readFileSync(operator.configPath, 'utf8')
  writeFileSync(operator.configPath, file.replace('sessionTimeout: 8s', 'sessionTimeout: 40s'))
  await succeeds(operator, 'backup')

  for (let round = 1; round <= 10; round++) {
    await succeeds(operator, ...restoreAll('latest'))

    // The next restore would remove a lock that is left.
    const { lock } = JSON.parse(await succeeds(operator, 'run', 'list', '--json'))
    expect(lock, `after restore ${round}`).toEqual({ value: null })
  }
  await succeeds(operator, 'backup')
})
