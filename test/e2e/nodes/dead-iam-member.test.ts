// @module-tag extended
// A master is lost while another one is down, so the last report of its CockroachDB counts missing copies for good.
import { describe, expect, test } from 'vitest'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { untilIamPassesDcosCheck } from '../../lab/databases.ts'
import { until } from '../../lab/deadline.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { recoverySite } from '../helpers/recovery-site.ts'

const patience = {
  cluster: { within: '4m', every: '1s', steady: '0s' },
  master: { within: '3m', every: '1s', steady: '1s' },
}

describe('with a real CockroachDB', unless(labUnavailable({ s3: false }) ?? databasesMissing()), () => {
  const site = recoverySite({ masters: 3, agents: 1, mesos: 'simulated' }, () => ({ patience }))
  const { type, on } = site

  test("a reinstall retires the dead member, and finishes although its report fails DC/OS' check", async () => {
    await untilIamPassesDcosCheck(site.lab)
    await on('m3', 'systemctl stop --no-block dcos-cockroach; systemctl kill -s KILL dcos-cockroach || :')
    const findReporter = `curl -s -m 5 127.0.0.1:8090/_status/nodes | jq -r '.nodes[] |
      select(.storeStatuses[0].metrics["ranges.underreplicated"] > 0) | .desc.address.addressField'`
    let lost = ''
    await until('a member reports missing copies', 90, async () => {
      lost = /\.1([12]):/.exec(await on('m1', findReporter))?.[1] ?? ''
      return lost !== ''
    })
    await site.lab.fault('power-cut', `m${lost}`)
    await on('m3', 'systemctl start --no-block dcos-cockroach')

    await site.loseAndReinstall(`m${lost}`)

    expect(await type('check iam-replicated')).toContain(`(10.77.0.1${lost}) is dead and retired, and its last report`)
    const { exit } = await site.lab
      .node('m3')
      .exec('/opt/mesosphere/bin/dcos-check-runner check node-poststart cockroachdb_replication')
    expect(exit).toBe(2)
  })
})
