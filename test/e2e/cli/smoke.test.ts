// The one story that every run of the tests tells on real hosts: from `init` over backup, verify, restore and a restart to an upgrade.
// The hosts are a mix, they can only be reached through a jump host, and backups are encrypted.

import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { listPlanDifferences } from '../../../src/plan/compare.ts'
import { until } from '../../lab/deadline.ts'
import { parseProfiles } from '../../lab/host-profiles.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { bestMesos, realMesosMissing } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { removeFramework, startFramework } from '../helpers/jobs.ts'
import { atRest } from '../helpers/lab-apps.ts'
import {
  agentsOf,
  appsOf,
  executionsOfAll,
  mastersOf,
  onNode,
  swapTakes,
  taskProcessesOn,
  versionOn,
} from '../helpers/lab-cluster.ts'
import { countBootsFromNow, expectExit, maintain } from '../helpers/maintenance.ts'
import { expectNothingMissingToReadAsHealthy } from '../helpers/missing-answers.ts'
import { clusterFileOf, expectSuccess, type Operator, operatorOf, type Typed, untilWell } from '../helpers/operator.ts'

describe(`on a new cluster with ${bestMesos()} Mesos`, unless(labUnavailable()), () => {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-story-'))
  let lab: Lab
  let operator: Operator
  const ageKey = join(folder, 'age.key')
  const jumpHost = () => `core@${lab.node('zk1').address}`

  beforeAll(async () => {
    const profiles = parseProfiles('m1=el7,m2=el7+noexec-tmp,m3=coreos,a1=el7')
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 2, hosts: 1, mesos: bestMesos(), profiles })
    const nodes = [...mastersOf(lab), ...agentsOf(lab)]
    await Promise.all(nodes.map(node => lab.fault('operator-cut', node)))
    execFileSync('age-keygen', ['-o', ageKey], { stdio: 'ignore' })
    const recipient = execFileSync('age-keygen', ['-y', ageKey], { encoding: 'utf8' }).trim()
    const { ssh, upgrade } = clusterFileOf(lab, folder)
    operator = operatorOf(lab, {
      file: {
        ssh: { ...ssh, jump: jumpHost() },
        encryption: [recipient],
        upgrade: { ...upgrade, ignoredGroups: ['/preview'] },
      },
    })
    swapTakes(lab, 1, nodes)
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  const yes = ['--confirm', 'lab']
  const restore = (only: string) => dcosctl('restore', 'latest', '--only', only, '--age-identity', ageKey, ...yes)
  const dcosctl = (...args: readonly string[]) => expectSuccess(operator, args, { timeout: 280 })

  test('init finds the nodes, and check calls it healthy', async () => {
    const { ssh, nodes } = lab.description
    const login = ['--user', ssh.user, '--ssh-key', ssh.identityFile, '--known-hosts', ssh.knownHostsFile]
    const found = join(folder, 'found.yaml')

    await until('the apps run', 120, async () => {
      const apps = await appsOf(lab).catch(() => [])
      return apps.length > 0 && apps.every(({ tasks, instances }) => tasks.length === instances)
    })
    await untilWell(operator)

    await dcosctl('init', '--master', nodes[0]?.address ?? '', ...login, '--jump', jumpHost(), '--config', found)

    const file: { masters: unknown[]; nodes: object } = parse(readFileSync(found, 'utf8'))
    expect(file.masters).toHaveLength(3)
    expect(Object.keys(file.nodes)).toHaveLength(2)
  })

  const znodeOn = (node: string) =>
    `/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/znode.ts ${lab.node(node).address}:2181`

  test('a backup is taken, verified, and a real ZooKeeper starts from it', async () => {
    await onNode(lab, 'm1', `${znodeOn('m1')} create /changed old && ${znodeOn('m1')} create /deleted old`)

    await dcosctl('backup')

    expect(await dcosctl('backup', 'verify', '--drill', '--age-identity', ageKey)).toContain('no difference')
    // m3 has the bash of CoreOS.
    expect(await dcosctl('backup', 'verify', '--drill-on', 'm3', '--age-identity', ageKey)).toContain('no difference')
    await dcosctl('check', 'masters-can-lead')
    expect(await dcosctl('backup', 'list')).toContain('all')
    const withoutKey = await operator.dcosctl(['inspect', 'zookeeper', 'latest'])
    expect([withoutKey.exit === 0, withoutKey.stderr]).toEqual([false, expect.stringContaining('--age-identity')])
  })

  test('a deleted app comes back, and so does all of ZooKeeper', async () => {
    const apps = async () => (await appsOf(lab)).map(({ id }) => id).toSorted()
    const before = await apps()
    await onNode(lab, 'm1', `curl -fsS -X DELETE http://${lab.node('m1').address}:8080/v2/apps/shop/queue`)
    await until('the app is gone', 60, async () => (await apps()).length < before.length)

    await restore('marathon')
    expect(await apps()).toEqual(before)

    const changes = ['set /changed new', 'delete /deleted', 'create /created new']
    await onNode(lab, 'm1', changes.map(change => `${znodeOn('m1')} ${change}`).join(' && '))
    await restore('zookeeper')
    await untilWell(operator)
    expect(await apps()).toEqual(before)
    for (const node of mastersOf(lab)) {
      const script = `for path in /changed /deleted /created; do ${znodeOn(node)} get $path 2>&1 || true; done`
      expect(await onNode(lab, node, script), node).toMatch(/^old\nold\n.*NO_NODE/)
    }
  })

  test('the replicated logs are restored, and every task is kept', async () => {
    const before = await appsOf(lab)

    await restore('replicated-log')

    await expect.poll(() => appsOf(lab), { timeout: 60_000, interval: 1000 }).toEqual(before)
  })

  const taskProcesses = async () => (await Promise.all(agentsOf(lab).map(agent => taskProcessesOn(lab, agent)))).flat()
  async function mesosStarts(): Promise<Readonly<Record<string, string>>> {
    const script = 'systemctl show -p ExecMainStartTimestampMonotonic dcos-mesos-master dcos-mesos-slave'
    const nodes = [...mastersOf(lab), ...agentsOf(lab)]
    return Object.fromEntries(await Promise.all(nodes.map(async node => [node, await onNode(lab, node, script)])))
  }
  let processesBefore: readonly string[] = []

  test("the units have the shapes of DC/OS' own", async () => {
    const processes = await onNode(lab, 'a1', 'ps -eo comm:15,args')

    expect(processes).toMatch(/^beam\.smp +\/run\/lab-erts\/beam\.smp /m)
    expect(processes).toMatch(/^erl_child_setup erl_child_setup /m)
    expect(processes).toMatch(/^gunicorn: maste gunicorn: master \[API]/m)
  })

  test('every service of a master and of an agent is restarted, and no other node', async () => {
    const chosen = ['m1 dcos-exhibitor', 'm1 dcos-mesos-master', 'm1 dcos-marathon', 'a1 dcos-mesos-slave']
    // Mesos and Marathon on the other masters may restart by themselves when they lose the leadership.
    const services = [...chosen, 'm2 dcos-exhibitor', 'm3 dcos-exhibitor', 'a2 dcos-mesos-slave']
    const readStarts = () =>
      Promise.all(
        services.map(service => {
          const [node = '', unit = ''] = service.split(' ')
          return onNode(lab, node, `systemctl show -p ExecMainStartTimestampMonotonic ${unit}`)
        }),
      )
    processesBefore = await taskProcesses()
    const before = await readStarts()

    await dcosctl('node', 'restart', 'm1', 'a1', '--reason', 'a test', ...yes)

    const after = await readStarts()
    expect(services.filter((_, index) => after[index] !== before[index])).toEqual(chosen)
  })

  test('a rehearsal finds no problem, restarts no Mesos and leaves nothing of its run', async () => {
    const before = await mesosStarts()

    const { run } = JSON.parse(await dcosctl('upgrade', '--rehearse', '--json'))

    expect(await mesosStarts()).toEqual(before)
    for (const node of Object.keys(before))
      expect(await onNode(lab, node, 'ls /var/lib/dcosctl; systemctl list-units --all'), node).not.toContain(run)
  })

  test('a scheduled reboot of a master is named until it is cancelled, and a saved plan stays the same', async () => {
    await onNode(lab, 'm2', 'shutdown -r +20')

    const check = await operator.dcosctl(['check', '--before', 'upgrade'])
    const plan = await dcosctl('upgrade', '--plan', '--json')
    await dcosctl('node', 'exec', 'm2', '--sudo', '--', 'shutdown', '-c')

    expect([check.exit, check.stderr]).toEqual([3, expect.stringContaining('node exec m2 --sudo -- shutdown -c')])
    expect(plan).toMatch(/m2 has a reboot scheduled for [\d-]+ [\d:]+ UTC/)
    const after = await dcosctl('upgrade', '--plan', '--json')
    expect(after).not.toContain('reboot scheduled')
    expect(listPlanDifferences(JSON.parse(plan), JSON.parse(after))).toEqual([])
  })

  test('a reader that has enough hides no exit code, and ends a command that has no end', async () => {
    const through = ['bash', '-c', 'set -o pipefail; "$@" | true', 'bash']
    const exec = await operator.dcosctl(['node', 'exec', '--masters', '--', 'echo one; false'], { through })
    const follow = ['node', 'logs', 'm1', '--unit', 'mesos-master', '--since', '1h', '--follow']

    expect([exec.exit, (await operator.dcosctl(follow, { through })).exit]).toEqual([203, 0])
  })

  const mesosVersions = () =>
    Promise.all(
      [...mastersOf(lab), ...agentsOf(lab)].map(async node => {
        const url = `http://${lab.node(node).address}:${mastersOf(lab).includes(node) ? 5050 : 5051}/version`
        return (await onNode(lab, node, `curl -fsS ${url} | jq -r .version`)).trim()
      }),
    )
  /** What the teams and the framework of jobs have done so far. */
  async function countWork() {
    const log = await onNode(lab, 'm1', 'journalctl -o cat -u teams -u jobs')
    const count = (line: RegExp) => log.match(line)?.length ?? 0
    return { scaled: count(/^PUT \/busy/gm), deleted: count(/^DELETE/gm), finished: count(/TASK_FINISHED/g) }
  }
  let workBefore = { scaled: 0, deleted: 0, finished: 0 }

  test('Mesos is 1.10.0, and the cluster gets busy', unless(realMesosMissing()), async () => {
    expect(await mesosVersions()).toEqual(Array(5).fill('1.10.0'))

    const addresses = mastersOf(lab).map(master => lab.node(master).address)
    const teams = `/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/busy-teams.ts ${addresses.join(' ')}`
    await startFramework(lab, 'jobs', 'batch')
    await onNode(lab, 'm1', `systemd-run --unit teams ${teams}`)

    await until('a job has finished', 60, async () => (await countWork()).finished > 0)
    workBefore = await countWork()
  })

  test('every node is upgraded once: SIGHUP pauses the run, but not under nohup, and SIGKILL loses nothing', async () => {
    async function interrupt(typed: Typed, signal: NodeJS.Signals) {
      await until('a script runs', 120, () => typed.output.includes('script is running'))
      typed.kill(signal)
      return typed.ended
    }

    const paused = await interrupt(operator.start(['upgrade', ...yes, '--verbose']), 'SIGHUP')
    expect([paused.exit, paused.stderr]).toEqual([130, expect.stringContaining('is paused: dcosctl received SIGHUP')])
    expect((await interrupt(operator.start(['run', 'resume', '--verbose']), 'SIGKILL')).exit).toBe(137)
    const resumed = await interrupt(operator.start(['run', 'resume', '--verbose'], { through: ['nohup'] }), 'SIGHUP')
    expect(resumed.exit, resumed.stderr).toBe(0)

    const nodes = [...mastersOf(lab), ...agentsOf(lab)]
    expect(await Promise.all(nodes.map(node => versionOn(lab, node)))).toEqual(nodes.map(() => '2.2.1'))
    expect(await executionsOfAll(lab, nodes)).toEqual(Object.fromEntries(nodes.map(node => [node, 1])))
  })

  test('Mesos is 1.11.0, and people went on working meanwhile', unless(realMesosMissing()), async () => {
    const work = await countWork()
    await onNode(lab, 'm1', 'systemctl stop teams')
    await removeFramework(lab, 'jobs')
    for (const group of ['busy', 'preview'])
      await onNode(lab, 'm1', `curl -fsS -X DELETE ${lab.node('m1').address}:8080/v2/groups/${group}?force=true`)

    expect(await mesosVersions()).toEqual(Array(5).fill('1.11.0'))
    for (const kind of ['scaled', 'deleted', 'finished'] as const)
      expect(work[kind], kind).toBeGreaterThan(workBefore[kind])
  })

  test('check calls the upgraded cluster healthy', async () => {
    await atRest(lab)
    await dcosctl('check')
  })

  test('the processes of all tasks outlived the restart and the upgrade', unless(realMesosMissing()), async () => {
    expect(processesBefore).toHaveLength(4)
    await expect.poll(taskProcesses, { timeout: 60_000, interval: 1000 }).toEqual(processesBefore)
  })

  test('an agent is drained, patched, rebooted once, and takes tasks again', async () => {
    const countBoots = await countBootsFromNow(lab)
    const flags = ['--command', 'touch /run/reboot-required', '--reboot', 'if-needed', '--accept', 'app-outage']

    expect(await expectExit(operator, 0, maintain('a1', ...flags))).toContain('a1: rebooted')

    expect(await countBoots()).toEqual({ a1: 1 })
    expect(await expectExit(operator, 0, ['node', 'list'])).toMatch(/a1 \S+ \S+ active/)
  })

  test('no store and no master that is missing reads as healthy', async () => {
    await untilWell(operator)
    await expectNothingMissingToReadAsHealthy(lab, operator, ['m3', 'm2'], ['zookeeper', 'mesos'])
  })
})
