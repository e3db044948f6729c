// @module-tag extended
// A real ZooKeeper comes back empty: whoever looks first is told, and the backup that is named brings the data back.
import { expect, onTestFinished, test } from 'vitest'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { servedTree, writeTo } from '../../lab/load/load.ts'
import { create } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, restoreAll, succeeds } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'

test('a ZooKeeper that came back empty is reported', unless(labUnavailable({ s3: false })), async () => {
  const site = await openSite(1)
  onTestFinished(() => site.close())
  const ensemble = await startEnsemble(site.lab, ['zk1'], { version: '3.8.6' })
  const operator = await site.operatorFor('zk1')
  async function type(...args: readonly string[]) {
    const { exit, stdout, stderr } = await operator.dcosctl(args, { timeout: 240 })
    expect(exit, stdout + stderr).toBe(0)
    return { stdout: stdout.replaceAll(/\s+/g, ' '), stderr: stderr.replaceAll(/\s+/g, ' ') }
  }
  const looks = [['check'], ['check', '--all'], ['status']]
  await writeTo(ensemble, create('/app'), ...Array.from({ length: 500 }, (_, at) => create(`/app/n${at}`)))
  await succeeds(operator, 'backup')
  const full = operator.runs().at(-1) ?? ''
  for (const look of looks) expect((await type(...look)).stdout).not.toContain('it had')

  await ensemble.stop(['zk1'])
  await onNode(site.lab, 'zk1', 'rm -rf /var/lib/zookeeper/version-2')
  await ensemble.start(['zk1'])
  await ensemble.untilServing()

  for (const look of looks) {
    const { stdout } = await type(...look)
    expect(stdout).toMatch(/ZooKeeper has \d znodes; at .* it had 5\d\d\. Its zxid is lower/)
    expect(stdout).toContain(`dcosctl restore ${full} --only zookeeper --plan`)
  }
  expect((await operator.dcosctl(['check', 'znodes-lost', '--fail-on', 'warning'])).exit).toBe(3)
  expect((await operator.dcosctl(['backup', 'diff', full])).stdout).toContain('/app')
  const empty = await operator.dcosctl(['backup', '--quiet'], { timeout: 240 })
  expect(empty).toMatchObject({ exit: 3, stderr: expect.stringContaining('does not count') })

  // An application that finds nothing creates its root again.
  await writeTo(ensemble, create('/app'))
  const smaller = new RegExp(`far smaller than an earlier one: it has \\d+ znodes, 5\\d\\d in ${full}`)
  expect(await type('backup', '--quiet')).toEqual({ stdout: '', stderr: expect.stringMatching(smaller) })
  expect((await type('restore', 'latest', '--only', 'zookeeper', '--plan')).stdout).toMatch(smaller)
  expect((await type('status')).stdout).toContain('The newest backup may hold damage')

  await succeeds(operator, ...restoreAll(full))
  expect((await servedTree(ensemble, 'zk1', '/app')).has('/app/n499')).toBe(true)
})
