// The one story that every run of the tests tells on real hosts: from `init` over backup, verify, restore and a restart to an upgrade.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { until } from '../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../lab/lab.ts'
import { bestMesos, realMesosMissing } from '../lab/real-mesos/install.ts'
import { unless } from '../needs.ts'
import { agentsOf, appsOf, mastersOf, onNode, swapTakes, taskProcessesOn, versionOn } from './lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from './operator.ts'

describe(`on a new cluster with ${bestMesos()} Mesos`, unless(labUnavailable()), () => {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-story-'))
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 2, mesos: bestMesos() })
    operator = operatorOf(lab)
    swapTakes(lab, 1, [...mastersOf(lab), ...agentsOf(lab)])
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  const yes = ['--confirm', 'lab']
  /** What it printed, if all went well. */
  async function dcosctl(...args: readonly string[]): Promise<string> {
    const { exit, stdout, stderr } = await operator.dcosctl(args, { timeout: 280 })
    expect(exit, `dcosctl ${args.join(' ')}\n${stdout}${stderr}`).toBe(0)
    return stdout
  }

  test('init finds the nodes, and check calls it healthy', async () => {
    const { ssh, nodes } = lab.description
    const login = ['--user', ssh.user, '--identity', ssh.identityFile, '--known-hosts', ssh.knownHostsFile]
    const found = join(folder, 'found.yaml')

    await until('the apps run', 120, async () => {
      const apps = await appsOf(lab).catch(() => [])
      return apps.length > 0 && apps.every(({ tasks, instances }) => tasks.length === instances)
    })
    await untilWell(operator)

    await dcosctl('init', '--master', nodes[0]?.address ?? '', ...login, '--config', found)

    const file: { masters: unknown[]; nodes: object } = parse(readFileSync(found, 'utf8'))
    expect(file.masters).toHaveLength(3)
    expect(Object.keys(file.nodes)).toHaveLength(2)
  })

  test('a backup is taken, verified, and a real ZooKeeper starts from it', async () => {
    await dcosctl('backup')

    expect(await dcosctl('backup', 'verify', '--drill')).toContain('no difference')
    expect(await dcosctl('backup', 'list')).toContain('all')
  })

  test('a deleted app comes back, and so does all of ZooKeeper', async () => {
    const apps = async () => (await appsOf(lab)).map(({ id }) => id).toSorted()
    const before = await apps()
    await onNode(lab, 'm1', `curl -fsS -X DELETE http://${lab.node('m1').address}:8080/v2/apps/shop/queue`)
    await until('the app is gone', 60, async () => (await apps()).length < before.length)

    await dcosctl('restore', 'latest', '--only', 'marathon', ...yes)
    expect(await apps()).toEqual(before)

    await dcosctl('restore', 'latest', '--only', 'zookeeper', ...yes)
    await untilWell(operator)
    expect(await apps()).toEqual(before)
  })

  test('the replicated logs are restored, and every task is kept', async () => {
    const before = await appsOf(lab)

    await dcosctl('restore', 'latest', '--only', 'replicated-log', ...yes)

    await expect.poll(() => appsOf(lab), { timeout: 60_000, interval: 1000 }).toEqual(before)
  })

  const taskProcesses = async () => (await Promise.all(agentsOf(lab).map(agent => taskProcessesOn(lab, agent)))).flat()
  let processesBefore: readonly string[] = []

  test('a master and an agent are restarted', async () => {
    processesBefore = await taskProcesses()

    await dcosctl('node', 'restart', 'm1', 'a1', '--reason', 'a test', ...yes)
  })

  test('every node is upgraded', async () => {
    await dcosctl('upgrade', ...yes)

    const nodes = [...mastersOf(lab), ...agentsOf(lab)]
    expect(await Promise.all(nodes.map(node => versionOn(lab, node)))).toEqual(nodes.map(() => '2.2.1'))
    await dcosctl('check')
  })

  test('the processes of all tasks outlived the restart and the upgrade', unless(realMesosMissing()), async () => {
    expect(processesBefore).toHaveLength(4)
    expect(await taskProcesses()).toEqual(processesBefore)
  })
})
