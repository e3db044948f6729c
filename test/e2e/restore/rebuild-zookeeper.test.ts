// @module-tag extended
// ZooKeeper is broken on one master: `check` says what to type, and that repairs it. Told in order.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { corruptZookeeper, zookeeperData as data } from '../helpers/corrupt-zookeeper.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'
import { drive, untilTold } from '../helpers/run-story.ts'

const rebuild = ['restore', '--only', 'zookeeper', '--node', 'm2']

describe('one broken ZooKeeper server', unless(labUnavailable({ s3: false })), () => {
  let root = ''
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'dcosctl-rebuild-'))
    mkdirSync(join(root, 'store'))
    lab = await labUp({ dir: join(root, 'lab'), masters: 3, agents: 0, s3: false })
    operator = operatorOf(lab, { file: { store: { directory: join(root, 'store') } } })
    await untilWell(operator)
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(root, { recursive: true, force: true })
  })

  const idOn = (node: string) => onNode(lab, node, `cat ${data}/snapshot/myid`)
  const clusterIdFrom = (node: string) =>
    onNode(
      lab,
      node,
      `/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/znode.ts ${lab.node(node).address}:2181 get /cluster-id`,
    )
  const oldData = () => onNode(lab, 'm2', `ls ${data}/.dcosctl-restore-*/old/*`)

  /** A pipe among the snapshots holds the next start where a large snapshot would: after it has opened its port. */
  async function checkWhileLoading() {
    const pipe = `${data}/snapshot/version-2/snapshot.fffffffff`
    await onNode(lab, 'm2', `mkfifo ${pipe}`)
    await until('the server waits at the pipe', 60, async () =>
      (await onNode(lab, 'm2', 'ps -L -C java -o wchan:32= || true')).includes('wait_for_partner'),
    )
    return operator.dcosctl(['check']).finally(() => onNode(lab, 'm2', `rm ${pipe} 3<>${pipe}`))
  }

  test('data that is corrupt: check names the command; killed in its middle, a resume ends it', async () => {
    await onNode(lab, 'm2', corruptZookeeper)
    await until('the server gives up', 60, async () =>
      (await onNode(lab, 'm2', 'journalctl --no-pager -u dcos-exhibitor')).includes('ZooKeeper ended (1)'),
    )
    const { stderr } = await operator.dcosctl(['check'])
    expect(stderr).toContain(`dcosctl ${rebuild.join(' ')}\n`)
    expect((await checkWhileLoading()).stderr).toContain(`dcosctl ${rebuild.join(' ')}\n`)
    // A young 3.4.14 has a snapshot only if the leader happened to send it one.
    const dataFiles = (listing: string) => listing.match(/^(snapshot|log)\.\w+$/gm)?.toSorted()
    const before = dataFiles(await onNode(lab, 'm2', `ls ${data}/*/version-2`))
    expect(before).toContainEqual(expect.stringMatching(/^log\./))

    const typed = drive(operator, [...rebuild, '--confirm', 'lab'])
    await untilTold(typed, 'step-started', ({ part }) => part === 'swap/data')
    await until('the data was swapped', 20, () => typed.output.includes('switched on'))
    typed.kill('SIGKILL')
    await typed.ended
    const resumed = await operator.dcosctl(['run', 'resume'])

    expect({ exit: resumed.exit, stderr: resumed.stderr.slice(-500) }).toMatchObject({ exit: 0 })
    expect(resumed.stdout.replaceAll(/\s+/g, ' ')).toContain('ZooKeeper on m2 has copied its data')
    expect(dataFiles(await oldData())).toEqual(before)
    expect(await idOn('m2')).toBe('2\n')
  })

  test('a server that is down and has lost its folders is filled, too', async () => {
    await onNode(lab, 'm2', `systemctl stop dcos-exhibitor && rm -rf ${data}/snapshot ${data}/transactions`)

    const { exit, stderr } = await operator.dcosctl([...rebuild, '--confirm', 'lab'])

    expect({ exit, stderr: stderr.slice(-500) }).toMatchObject({ exit: 0 })
    expect(await idOn('m2')).toBe('2\n')
    expect(await clusterIdFrom('m2')).toBe(`${lab.description.clusterId}\n`)
  })

  test('with two servers down it is refused, and the whole restore is named', async () => {
    await Promise.all(['m2', 'm3'].map(node => onNode(lab, node, 'systemctl stop dcos-exhibitor')))

    const { exit, stderr } = await operator.dcosctl([...rebuild, '--confirm', 'lab'])

    expect(exit).toBe(10)
    expect(stderr).toContain('dcosctl restore latest --only zookeeper\n')
  })
})
