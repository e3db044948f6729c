// @module-tag extended
// What one master and two agents are enough for, with a kill on the way: agents are drained, what a removed framework left and what fills disks is deleted.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { z } from 'zod'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { userConfig } from '../../lab/services/genconf.ts'
import { newSetting, upgradeScriptPath } from '../../lab/services/upgrade-script-path.ts'
import { parentsFirst, reservedBySdk } from '../../unit/operations/frameworks/reserved.ts'
import { type SdkService, sdkTree } from '../../unit/operations/restore/volumes/recorded.ts'
import { unless } from '../../utils/needs.ts'
import { appsOf, onNode } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'
import { all, drive, untilTold } from '../helpers/run-story.ts'

const agents = z.object({ slaves: z.array(z.object({ id: z.string(), hostname: z.string() })) })
const nodes = z.object({ nodes: z.array(z.object({ name: z.string(), state: z.string() })) })
const checklist = z.object({ checks: z.array(z.object({ id: z.string(), healthy: z.boolean() })) })
const listed = z.object({
  frameworks: z.array(z.object({ key: z.string(), state: z.string(), reservations: z.array(z.unknown()) })),
})

const nodeNames = ['m1', 'a1', 'a2']

describe('on a small cluster', unless(labUnavailable({ s3: false })), () => {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-small-'))
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 2, s3: false })
    operator = operatorOf(lab)
    await untilWell(operator)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  /** As the service's scheduler would have: reservations, a volume and znodes. */
  async function leaveBehind(service: SdkService, volume: string): Promise<void> {
    const { address } = lab.node('m1')
    const ask = (path: string, more = '') => onNode(lab, 'm1', `curl -fsS http://${address}:5050${path} ${more}`)
    const { slaves } = agents.parse(JSON.parse(await ask('/slaves')))
    const a1 = slaves.find(({ hostname }) => hostname === lab.node('a1').address)
    const agent = { agent_id: { value: a1?.id } }
    const post = (call: object) => ask('/api/v1', `-d '${JSON.stringify(call)}'`)
    const volumes = reservedBySdk(service, volume).filter(({ disk }) => disk)
    const resources = reservedBySdk(service, volume).map(({ disk: _, ...rest }) => rest)
    await post({ type: 'RESERVE_RESOURCES', reserve_resources: { ...agent, resources } })
    await post({ type: 'CREATE_VOLUMES', create_volumes: { ...agent, volumes } })
    const changes = parentsFirst(sdkTree(service, { 'broker-0': { volume } }))
      .map(([path, data]) => `create ${path} hex:${data.toString('hex')}`)
      .join(' ')
    const script = '/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/change-znodes.ts'
    await onNode(lab, 'm1', `${script} ${address}:2181 ${changes}`, 30)
  }

  async function frameworks() {
    const { stdout } = await operator.dcosctl(['frameworks', 'list', '--json'])
    return new Map(listed.parse(JSON.parse(stdout)).frameworks.map(each => [each.key, each]))
  }

  const name = () => lab.description.clusterName

  /** Types a command that changes the cluster, and kills it as soon as it has told this. Says whether its run had finished. */
  async function killed(args: readonly string[], kind: 'step-started' | 'gate-unwell', part: string): Promise<boolean> {
    const typed = drive(operator, args)
    await untilTold(typed, kind, event => event.part === part, 180)
    typed.kill('SIGKILL')
    await typed.ended
    return all(await operator.journalOf(), 'run-finished').length > 0
  }

  async function stateOf(node: string): Promise<string | undefined> {
    const { stdout } = await operator.dcosctl(['node', 'list', '--json'])
    return nodes.parse(JSON.parse(stdout)).nodes.find(each => each.name === node)?.state
  }
  const tasksOn = async (node: string): Promise<number> => {
    const { address } = lab.node('m1')
    const { slaves } = agents.parse(JSON.parse(await onNode(lab, 'm1', `curl -fsS http://${address}:5050/slaves`)))
    const id = slaves.find(({ hostname }) => hostname === lab.node(node).address)?.id
    return (await appsOf(lab)).flatMap(({ tasks }) => tasks).filter(({ slaveId }) => slaveId === id).length
  }

  /** Ids of failed checks, in the order of the list; without those that depend on the machine under the lab. */
  async function findings(): Promise<readonly string[]> {
    const { stdout } = await operator.dcosctl(['check', '--all', '--json'])
    const ofMachine = ['clock-in-sync', 'disk-space', 'no-swapping', 'masters-stay-up']
    const ofItsSpeed = ['zookeeper-latency', 'zookeeper-slowest']
    const { checks } = checklist.parse(JSON.parse(stdout))
    return checks.flatMap(({ id, healthy }) => (healthy || [...ofMachine, ...ofItsSpeed].includes(id) ? [] : [id]))
  }

  test('of the production checklist only what is true of a lab is found, and what is planted', async () => {
    const ofLab = [
      ...['number-of-masters', 'zookeeper-own-disk', 'distribution', 'docker-answers', 'znode-size'],
      ...['agent-attributes', 'backup-fresh', 'backup-complete', 'replicated-logs-whole'],
      ...['backup-encrypted', 'backup-shrunk', 'znodes-lost', 'apps-lost', 'jobs-lost', 'certificate'],
    ]
    await until('apps run', 60, async () => (await appsOf(lab)).every(app => app.tasks.length === app.instances))
    expect(await findings()).toEqual(ofLab)

    const bootstrapConfig = '/opt/mesosphere/etc/bootstrap-config.json'
    const data = '/var/lib/dcos/exhibitor/zookeeper'
    await onNode(lab, 'm1', `chmod o+rx ${data} && echo '{"security": "permissive"}' >${bootstrapConfig}`)
    await onNode(lab, 'a1', 'for unit in firewalld yum-cron; do systemd-run --unit=$unit sleep 600; done')
    const planted = (await findings()).filter(id => !ofLab.includes(id))
    await onNode(lab, 'm1', `chmod o-rx ${data} && rm ${bootstrapConfig}`)
    await onNode(lab, 'a1', 'systemctl stop firewalld yum-cron')

    expect(planted).toEqual(['no-automatic-updates', 'no-unwanted-services', 'security-mode', 'secrets-private'])
  })

  test('a master that starts again and again is an error, as its journal tells', async () => {
    for (let at = 0; at < 3; at++) await onNode(lab, 'm1', 'systemctl restart dcos-mesos-master')

    const { exit, stdout } = await operator.dcosctl(['check', 'masters-stay-up'])
    expect([exit, stdout]).toEqual([3, expect.stringMatching(/^FAILED +masters-stay-up +m1: started \d times in 10/m)])
    await untilWell(operator)
  })

  test('an agent is drained, also if dcosctl is killed at each step, and stays so until it is activated', async () => {
    expect(await tasksOn('a1')).toBeGreaterThan(0)
    const plan = await operator.dcosctl(['node', 'drain', 'a1', '--plan'])
    expect(plan.stdout).toMatch(/DOWN until it runs elsewhere:\s+\/shop\/queue.*move first.*\/shop\/web/s)

    await lab.fault('tasks-do-not-end', 'm1')
    await killed(['node', 'drain', 'a1', '--confirm', name()], 'step-started', 'agents/a1/drain')
    await killed(['run', 'resume'], 'gate-unwell', 'agents/a1/drained')
    await lab.fault('tasks-do-not-end', 'm1', 'off')
    expect(await operator.dcosctl(['run', 'resume'])).toMatchObject({ exit: 0 })

    const started = all(await operator.journalOf(), 'step-started').map(({ part }) => part)
    expect(started.filter(part => part === 'agents/a1/drain')).toHaveLength(1)
    expect([await stateOf('a1'), await tasksOn('a1'), await tasksOn('a2')]).toEqual(['drained', 0, 4])
    const checked = await operator.dcosctl(['check', 'agents-registered'])
    expect(checked).toMatchObject({ exit: 0, stdout: expect.stringContaining('1 active; a1 drained') })

    const restarted = await operator.dcosctl(['node', 'restart', 'a1', '--reason', 'new disks', '--confirm', name()])
    expect(restarted, restarted.stderr).toMatchObject({ exit: 0 })
    expect(await stateOf('a1')).toBe('drained')

    const isDone = await killed(['node', 'activate', 'a1', '--confirm', name()], 'step-started', 'activate/a1')
    if (!isDone) expect(await operator.dcosctl(['run', 'resume'])).toMatchObject({ exit: 0 })
    expect(await stateOf('a1')).toBe('active')
  })

  test('what a removed framework left is deleted; one that is connected is not', async () => {
    await leaveBehind({ name: 'kafka', role: 'kafka-role', frameworkId: 'F1', isLabelled: false }, '1')
    const before = await frameworks()
    expect(before.get('kafka')).toMatchObject({ state: 'unknown', reservations: [{ volumes: [{ id: 'volume-1' }] }] })
    const marathon = await operator.dcosctl(['frameworks', 'cleanup', 'marathon', '--reason', 'x'])
    expect(marathon).toMatchObject({ exit: 10, stderr: expect.stringContaining('marathon is connected to Mesos') })

    const args = ['frameworks', 'cleanup', 'kafka', '--reason', 'replaced', '--confirm', name()]
    await killed(args, 'step-started', 'volumes/a1')
    expect(await operator.dcosctl(['run', 'resume'])).toMatchObject({ exit: 0 })

    const after = await frameworks()
    expect(after.get('kafka')).toBeUndefined()
    expect(after.get('marathon')).toMatchObject({ state: 'registered' })
  })

  test("in a group's role, each cleanup takes only its own service's volume, by the SDK's old and new labels", async () => {
    await leaveBehind({ name: 'data/old', role: 'data', frameworkId: 'F2', isLabelled: false }, 'old')
    await leaveBehind({ name: 'data/new', role: 'data', frameworkId: 'F3', isLabelled: true }, 'new')
    await leaveBehind({ name: 'data/stays', role: 'data', frameworkId: 'F4', isLabelled: false }, 'stays')
    const reserved = async () => {
      const slaves = await onNode(lab, 'm1', `curl -fsS http://${lab.node('m1').address}:5050/slaves`)
      return [...new Set(slaves.match(/(?<=resource-(cpus-)?)(old|new|stays)/g))].sort()
    }

    for (const [service, left] of [
      ['/data/old', ['new', 'stays']],
      ['/data/new', ['stays']],
    ] as const) {
      const ended = await operator.dcosctl(['frameworks', 'cleanup', service, '--reason', 'x', '--confirm', name()])
      expect([ended.exit, await reserved()], ended.stderr).toEqual([0, left])
    }
    expect((await frameworks()).get('data__stays')?.reservations).toMatchObject([{ volumes: [{ id: 'volume-stays' }] }])
  })

  const found = () =>
    onNode(
      lab,
      'a1',
      `ls /var/lib/simulated-docker/containers /var/lib/simulated-docker/images /var/lib/mesos/slave/slaves/S0/frameworks/*/executors/*/runs
      for link in /opt/mesosphere/active/*; do [ -d "$link/" ] || echo "$link is broken"; done
      ls -d /opt/mesosphere/packages/*--before /opt/mesosphere/.dcosctl-* /var/lib/mesos/slave/.dcosctl-* 2>/dev/null || :`,
    )

  test('on a node that was named, and does not answer, is a failure', async () => {
    await lab.fault('refuse-ssh', 'a2')
    const pruned = await operator.dcosctl(['disk', 'a2', '--prune', '--confirm', name()])
    await lab.fault('refuse-ssh', 'a2', 'off')

    expect(pruned).toMatchObject({ exit: 3, stdout: '', stderr: expect.stringContaining('No answer from a2') })
  })

  test('on disks is deleted, also if dcosctl is killed on the way; what is in use stays', async () => {
    operator.writeFile({ disk: { packagesAfter: '0s' } })
    await lab.fault('leftovers', 'a1')
    const shown = await operator.dcosctl(['disk', 'a1'])
    expect(shown.stdout).toMatch(/a1 +\/ .*Docker images 2\.6/)

    let typed = drive(operator, ['disk', '--prune', '--confirm', name()])
    for (const kind of ['images', 'packages']) {
      await untilTold(typed, 'step-started', ({ part }) => part === `delete/${kind}`)
      typed.kill('SIGKILL')
      await typed.ended
      typed = drive(operator, ['run', 'resume'])
    }
    expect(await typed.ended).toMatchObject({ exit: 0 })

    expect((await found()).split('\n').filter(line => line !== '' && !line.endsWith(':'))).toEqual([
      ...['11111111-1111-4111-8111-111111111111', '22222222-1111-4111-8111-111111111111'],
      ...['c1', 'c3', 'sha256:loaded', 'sha256:used'],
    ])
  })

  test('a new config.yaml is installed on every node, once', async () => {
    const { bootstrapUrl, version } = lab.description
    const url = `${bootstrapUrl}${upgradeScriptPath(version, version)}`
    const accepted = ['--accept', 'single-master-outage', '--reason', 'another domain', '--confirm', name()]
    const settings = () =>
      Promise.all(nodeNames.map(node => onNode(lab, node, 'cat /opt/mesosphere/etc/user.config.yaml')))
    const executions = () =>
      Promise.all(nodeNames.map(node => onNode(lab, node, 'wc -l </var/lib/lab/upgrade-executions')))

    for (const time of ['first', 'second']) {
      const ended = await operator.dcosctl(['upgrade', '--script-url', url, ...accepted], { timeout: 240 })
      expect(ended, `${time}: ${ended.stderr}`).toMatchObject({ exit: 0 })
      expect(ended.stdout).toContain(`Install a new configuration of DC/OS ${version} on ${name()}: finished`)
      for (const text of await settings()) expect(text).toContain(userConfig(newSetting))
      expect((await executions()).map(Number)).toEqual([1, 1, 1])
    }
  })
})
