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
  async function type(expectedExit: number, ...args: readonly string[]) {
    const { exit, stdout, stderr } = await operator.dcosctl(args, { timeout: 240 })
    expect(exit, stdout + stderr).toBe(expectedExit)
    return (stdout + stderr).replaceAll(/\s+/g, ' ')
  }
  const looks = [['check'], ['check', '--all'], ['status']]
  await writeTo(ensemble, create('/app'), ...Array.from({ length: 500 }, (_, at) => create(`/app/n${at}`)))
  await succeeds(operator, 'backup')
  const full = operator.runs().at(-1) ?? ''
  for (const look of looks) expect(await type(0, ...look)).not.toContain('down from')

  await ensemble.stop(['zk1'])
  await onNode(site.lab, 'zk1', 'rm -rf /var/lib/zookeeper/version-2')
  await ensemble.start(['zk1'])
  await ensemble.untilServing()

  for (const look of looks) {
    const says = await type(look[0] === 'check' ? 3 : 0, ...look)
    expect(says).toContain(`ZooKeeper has 0 znodes, down from 501 in ${full}. Its zxid is lower`)
    expect(says).toContain(`dcosctl restore ${full} --only zookeeper --plan`)
  }
  expect((await operator.dcosctl(['backup', 'diff', full])).stdout).toContain('/app')
  expect(await type(3, 'backup', '--quiet')).toContain('is suspect: it holds no znode')

  // An application that finds nothing creates its root again.
  await writeTo(ensemble, create('/app'))
  const smaller = `1 znode, down from 501 in ${full}`
  expect(await type(3, 'backup', '--quiet')).toContain(smaller)
  expect(await type(10, 'restore', 'latest', '--only', 'zookeeper', '--plan')).toContain(smaller)
  expect(await type(0, 'status')).toContain(smaller)

  await succeeds(operator, ...restoreAll(full))
  expect((await servedTree(ensemble, 'zk1', '/app')).has('/app/n499')).toBe(true)
  await type(0, 'check')
  await type(0, 'backup', '--quiet')
})
