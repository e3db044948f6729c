// @module-tag extended
// A cluster whose ZooKeeper has only logs so far, as 3.4.14 has for its first 50,000 transactions: every way to back it up, and back.
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { must } from '../../lab/command.ts'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { mastersOf, onNode } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const snapshots = '/var/lib/dcos/exhibitor/zookeeper/snapshot/version-2/snapshot.*'
const logs = '/var/lib/dcos/exhibitor/zookeeper/transactions/version-2'

describe('a young cluster', unless(labUnavailable({ s3: false })), () => {
  let root = ''
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'dcosctl-young-'))
    mkdirSync(join(root, 'store'))
    lab = await labUp({ dir: join(root, 'lab'), masters: 3, agents: 1, s3: false })
    operator = operatorOf(lab, { file: { store: { directory: join(root, 'store') } } })
    await untilWell(operator)
    await removeSnapshots()
    await znodes('create /kept one create /kept/below two')
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(root, { recursive: true, force: true })
  })

  /** A master that joined late has a snapshot in place of the first transactions. It gets another one's logs instead. */
  async function removeSnapshots(): Promise<void> {
    const logsOf = (master: string) => join(lab.node(master).disk, logs)
    const isEarly = (master: string) => existsSync(join(logsOf(master), 'log.100000001'))
    const early = mastersOf(lab).find(isEarly)
    if (early === undefined) throw new Error('no master has the first log')
    for (const master of mastersOf(lab).filter(each => !isEarly(each))) {
      await onNode(lab, master, `systemctl stop dcos-exhibitor; rm -rf ${logs} ${snapshots}`)
      await must(['cp', '-a', logsOf(early), logsOf(master)], { seconds: 30 })
      await onNode(lab, master, 'systemctl start dcos-exhibitor')
      await untilWell(operator)
    }
    for (const master of mastersOf(lab)) await onNode(lab, master, `rm -f ${snapshots}`)
  }

  const znodes = (changes: string) =>
    onNode(
      lab,
      'm1',
      `/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/change-znodes.ts ${lab.node('m1').address} ${changes}`,
    )

  /** The commands end with 0 and complain of nothing. */
  async function good(...args: readonly string[]): Promise<string> {
    const { exit, stdout, stderr } = await operator.dcosctl(args)
    expect({ args, exit, stderr }).toEqual({ args, exit: 0, stderr: '' })
    return stdout
  }

  const everythingIsBack = async () => {
    const drilled = await good('backup', 'verify', '--drill')
    expect(drilled).toContain('znodes compared, no difference')
    expect(drilled).not.toMatch(/^(ZooKeeper|The replicated logs) .*can/m)
  }

  test.each(['backup', 'backup --way stopped'])(
    'is copied by `%s`, and a real ZooKeeper serves every znode of the copy',
    async command => {
      await good(...command.split(' '))

      await everythingIsBack()
      expect(await good('backup', 'diff', 'latest', 'live')).toMatch(/ZooKeeper: .*: no difference/)
    },
  )

  test('is backed up from the disks while ZooKeeper has no quorum', async () => {
    const [, ...others] = mastersOf(lab)
    for (const master of others) await onNode(lab, master, 'systemctl stop dcos-exhibitor')
    await until('the last server is alone', 30, async () => (await operator.dcosctl(['check'])).exit !== 0)

    const taken = await operator.dcosctl(['backup'])

    for (const master of others) await onNode(lab, master, 'systemctl start dcos-exhibitor')
    expect(taken).toMatchObject({ exit: 3, stderr: expect.stringMatching(/lacks.*no\s+quorum/s) })
    await untilWell(operator)
    await everythingIsBack()
  })

  test('is restored from such a backup, to its end or to any transaction before', async () => {
    await znodes('set /kept changed create /late three')

    const restored = await operator.dcosctl(['restore', 'latest', '--only', 'zookeeper', '--confirm', 'lab'])

    expect(restored.exit, restored.stderr).toBe(0)
    await untilWell(operator)
    expect(await good('backup', 'diff', 'latest', 'live', '--path', '/kept')).toContain('no difference')
    expect(await good('restore', 'latest', '--only', 'zookeeper', '--at', '0x100000002', '--plan')).toContain(
      '0x100000002',
    )
  })
})
