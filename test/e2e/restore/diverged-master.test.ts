// @module-tag extended
// ZooKeeper on one master of DC/OS has silently lost data. Told in order.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { zookeeperData } from '../helpers/corrupt-zookeeper.ts'
import { loseWrites } from '../helpers/diverge.ts'
import { succeeds } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

describe('a master with other data', unless(labUnavailable({ s3: false })), () => {
  let root = ''
  let lab: Lab
  let operator: Operator
  let [odd, healthy] = ['', '']

  const znode = (node: string, words: string) =>
    onNode(
      lab,
      node,
      `/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/znode.ts ${lab.node(node).address}:2181 ${words}`,
    )

  async function follows(node: string): Promise<boolean> {
    const ask = `exec 3<>/dev/tcp/${lab.node(node).address}/2181; printf srvr >&3; cat <&3`
    return (await onNode(lab, node, `timeout 5 bash -c '${ask}' || true`)).includes('Mode: follower')
  }

  async function type(...args: readonly string[]) {
    const { exit, stdout, stderr } = await operator.dcosctl(args, { timeout: 240 })
    return { exit, text: (stdout + stderr).replaceAll(/\s+/g, ' ') }
  }

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'dcosctl-diverged-'))
    mkdirSync(join(root, 'store'))
    lab = await labUp({ dir: join(root, 'lab'), masters: 3, agents: 0, s3: false })
    const patience = { cluster: { within: '15s', every: '1s', steady: '0s' } }
    operator = operatorOf(lab, { file: { store: { directory: join(root, 'store') }, patience } })
    await untilWell(operator)
    ;[odd, healthy] = (await follows('m1')) ? ['m1', 'm2'] : ['m2', 'm3']
    const victim = {
      lab,
      name: odd,
      unit: 'dcos-exhibitor',
      snapshots: `${zookeeperData}/snapshot/version-2`,
      logs: `${zookeeperData}/transactions/version-2`,
      untilServing: () => until(`${odd} follows`, 120, () => follows(odd), 300),
    }
    await loseWrites(
      victim,
      () => znode(odd, 'create /lost precious'),
      () => znode(odd, 'create /kept'),
    )
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(root, { recursive: true, force: true })
  })

  const rebuild = () => ['restore', '--only', 'zookeeper', '--node', odd]

  test('check names it, and the backup has what it lost', async () => {
    expect(await type('check')).toMatchObject({ exit: 3, text: expect.stringContaining(rebuild().join(' ')) })

    expect(await type('backup')).toMatchObject({ exit: 0, text: expect.stringContaining(`disagree: ${odd} has`) })

    expect(await succeeds(operator, 'inspect', 'zookeeper', 'latest', '--json')).toContain('"/lost"')
  })

  test('status names it, and its cure', async () => {
    const { text } = await type('status')

    expect(text).toContain(`members disagree: ${odd} has`)
    expect(text).toContain(rebuild().join(' '))
  })

  test('a restore by path compares with the majority, and warns', async () => {
    const { text } = await type('restore', 'latest', '--only', 'path:/lost', '--how', 'overwrite', '--plan')

    expect(text).toContain(`members disagree: ${odd} differs`)
    expect(text).toContain('/lost now: 1 znode')
  })

  test('no healthy master is restarted beside it', async () => {
    const bootId = () => onNode(lab, healthy, 'cat /proc/sys/kernel/random/boot_id')
    const before = await bootId()

    const { exit, text } = await type('node', 'restart', healthy, '--reason', 'a test', '--confirm', 'lab')

    expect(text).toContain(rebuild().join(' '))
    expect(exit).toBe(20)
    expect(await bootId()).toBe(before)
    await succeeds(operator, 'run', 'abandon', '--reason', 'to rebuild')
  })

  test('the rebuild gives it its data back', async () => {
    await succeeds(operator, ...rebuild(), '--confirm', 'lab')

    expect(await znode(odd, 'get /lost')).toBe('precious\n')
    await succeeds(operator, 'check', 'zookeeper-same-trees')
  })
})
