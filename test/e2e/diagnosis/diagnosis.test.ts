// @module-tag extended
// @module-tag rounds
// `status` names the cause of outages, also beside a paused upgrade; and a pause explains itself.
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { optional, unless } from '../../utils/needs.ts'
import { chooseShare } from '../../utils/sampling.ts'
import { openSite, succeeds } from '../helpers/ensemble-site.ts'
import { agentsOf, leadersOf, mastersOf, onNode, swapTakes, versionOn } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf } from '../helpers/operator.ts'
import {
  dormantOutages,
  laterOutages,
  maintenanceOfAgent,
  type Outage,
  outages,
  waitForMarathonsPort,
} from '../helpers/outages.ts'

const noLab = labUnavailable({ s3: false })

async function type(operator: Operator, command: string) {
  const { exit, stdout, stderr } = await operator.dcosctl(command.split(' '), { timeout: 600 })
  if (process.env.SHOW_OUTPUT) console.log(`$ dcosctl ${command}\n${stdout}${stderr}`)
  return { exit, stdout, stderr, top: stdout.split('\n').slice(0, 15).join(' ').replaceAll(/\s+/g, ' ') }
}

/** The cluster itself needs some seconds to notice a fault. */
const untilNoticed = { timeout: 60_000, interval: 1000 }

const expectStatus = (operator: Operator, says: RegExp) =>
  expect.poll(async () => (await type(operator, 'status')).top, untilNoticed).toMatch(says)

const untilNoCause = (operator: Operator) =>
  until(
    '`status` has no cause, other than a run',
    120,
    async () => {
      const { causes } = JSON.parse((await operator.dcosctl(['status', '--json'])).stdout)
      return causes.every(({ id }: { id: string }) => id === 'run')
    },
    1500,
  )

describe('with real Mesos', unless(noLab ?? (bestMesos() === 'real' ? undefined : optional('Mesos'))), () => {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-diagnosis-'))
  const store = join(folder, 'backups')
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    lab = await labUp({ dir: join(folder, 'lab'), agents: 2, s3: false, mesos: 'real', profiles: { a1: ['el7'] } })
    swapTakes(lab, 1, [...mastersOf(lab), ...agentsOf(lab)])
    mkdirSync(store)
    const limit = { within: '25s', every: '1s', steady: '0s' }
    operator = operatorOf(lab, {
      file: { store: { directory: store }, patience: { cluster: limit, master: limit, agent: limit } },
    })
    await until(
      'a backup is taken',
      180,
      async () => (await operator.dcosctl(['check'])).exit === 0 && (await operator.dcosctl(['backup'])).exit === 0,
      1000,
    )
    await untilNoCause(operator)
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  const onEach = (nodes: readonly string[], script: string) =>
    Promise.all(nodes.map(node => onNode(lab, node, script, 60)))

  async function diagnose({ on, plant, unit, repair, says }: Outage, meanwhile = async () => {}): Promise<void> {
    const nodes = on.includes('marathon') ? [(await leadersOf(lab)).marathon ?? ''] : on
    await onEach(nodes, `${plant}\n${unit ? `systemctl restart --no-block ${unit}` : ''}`)
    try {
      await expectStatus(operator, says)
      await meanwhile()
    } finally {
      await onEach(nodes, repair)
      await untilNoCause(operator)
    }
  }

  test.each([...dormantOutages, ...outages])('$name', outage =>
    diagnose(outage, async () => {
      if (outage.name.includes('Marathon from Mesos'))
        expect(await type(operator, 'check --before upgrade')).toMatchObject({ exit: 3 })
    }),
  )

  async function leaveAgentInMaintenance(): Promise<void> {
    const expectAgents = (says: string) =>
      expect
        .poll(async () => (await type(operator, 'status')).stdout.replaceAll(/\s+/g, ' '), untilNoticed)
        .toContain(`Agents ${says}`)

    await onNode(lab, 'm1', maintenanceOfAgent.begin, 60)
    try {
      await expectAgents("1 active; a2 in maintenance, until Mesos' /machine/up")
      await untilNoCause(operator)
    } finally {
      await onNode(lab, 'm1', maintenanceOfAgent.end, 60)
      await untilNoCause(operator)
    }
    await expectAgents('2 active')
  }

  test('an agent that was left down after its maintenance is named, and is no cause', leaveAgentInMaintenance)

  test.each(laterOutages)('$name', outage => diagnose(outage))

  test('the password of the SSH user has expired: that is said once', async () => {
    await onEach(mastersOf(lab), 'chage -M 90 -d 2001-01-01 core')
    const { top, stdout } = await type(operator, 'status').finally(() => onEach(mastersOf(lab), 'chage -M -1 core'))

    expect(top).toMatch(/^The login on m1, m2, m3 .*password has expired.* chage -M -1/)
    expect(stdout.replaceAll(/\s+/g, ' ').match(/has expired/g)).toHaveLength(1)
  })

  test('the share of the store is not mounted', async () => {
    renameSync(store, `${store}.share`)
    mkdirSync(store)
    const { top } = await type(operator, 'status').finally(() => renameSync(`${store}.share`, store))

    expect(top).toContain('Is it mounted?')
  })

  test('faults that strike in an upgrade: each pause says its cause, the remedy, and then to resume', async () => {
    const [zookeeper, marathon, agent] = dormantOutages
    // Marathon also restarts when another master's ZooKeeper stops, so this one waits for its node's own upgrade.
    await onEach(marathon.on, waitForMarathonsPort('/opt/mesosphere/install_progress'))
    await onEach(agent.on, agent.plant)

    /** Returns the override that `run show` offers, since the pause has no room for it. */
    async function expectPause(command: string, { says, on, repair }: Outage): Promise<string> {
      const { stderr } = await type(operator, command)
      const pause = stderr.slice(stderr.indexOf('Stopped:'))
      expect(pause.split('\n')[0], stderr).toMatch(says)
      expect(pause).toMatch(/Try this:\n(?![^\n]*run resume).*dcosctl run resume/s)
      expect((await type(operator, 'status')).top).toMatch(says)
      const details = (await type(operator, 'run show')).stdout.replaceAll(/\s+/g, ' ')
      await onEach(on, repair)
      await untilNoCause(operator)
      return /\* ([^*]*): dcosctl run resume --override/.exec(details)?.[1] ?? details
    }

    expect(await expectPause('upgrade --confirm lab', marathon)).toBe('or continue although the check fails')
    // An installation gives ZooKeeper its files back, so this one has to strike between two.
    await onEach(zookeeper.on, `${zookeeper.plant}; systemctl restart --no-block ${zookeeper.unit}`)
    await expectStatus(operator, zookeeper.says)
    expect(await expectPause('run resume', zookeeper)).toContain('endangers the quorum')
    // A gate finds this one while the agent still runs, so it strikes only after an override.
    expect(await type(operator, 'run resume')).toMatchObject({
      exit: 20,
      stderr: expect.stringMatching(/on a1 would not start again: .*old-job\.1\/runs\/latest is damaged/),
    })
    await expectPause('run resume --override agents/a1/attributes-kept --reason test', agent)
  })

  test.each(chooseShare(outages, 3))('beside the paused upgrade: $name', outage => diagnose(outage))

  test('beside the paused upgrade: an agent was left down after its maintenance', leaveAgentInMaintenance)

  test('after the upgrade there is no cause', async () => {
    const { exit, stderr } = await type(operator, 'run resume')
    // If Marathon had placed tasks on a2, its maintenance has ended them during the run.
    if (exit !== 0) {
      expect(stderr).toMatch(/^Found: Mesos has lost \d tasks?: .* \(TASK_UNKNOWN\)\.$/m)
      // None was left for the upgrade to end.
      const journal = JSON.stringify(await operator.journalOf(/^Run (\S+)\. /m.exec(stderr)?.[1]))
      expect(journal).toMatch(/"part":"agents\/a2\/tasks-survive"[^}]*"0 tasks will keep running"/)
      await succeeds(operator, 'run', 'resume', '--override', 'agents/a2/tasks-kept', '--reason', 'its maintenance')
    }

    expect(await versionOn(lab, 'a2')).toBe('2.2.1')
    expect(JSON.parse((await type(operator, 'status --json')).stdout).causes).toEqual([])
  })

  test.each([
    ['a fail-over of Mesos', 'mesos', (node: string) => onNode(lab, node, 'systemctl restart dcos-mesos-master')],
    ['a fail-over of Marathon', 'marathon', (node: string) => onNode(lab, node, 'systemctl restart dcos-marathon')],
    ["a reboot of ZooKeeper's leader", 'zookeeper', (node: string) => lab.fault('reboot', node, 'on')],
  ] as const)('as soon as `check` passes after %s, there is no cause', async (_, service, disturb) => {
    await disturb((await leadersOf(lab))[service] ?? '')
    await until('`check` has no warning', 180, async () => (await type(operator, 'check --fail-on warning')).exit === 0)

    expect(JSON.parse((await type(operator, 'status --json')).stdout).causes).toEqual([])
  })
})

test('an ensemble gets causes and changes too', unless(noLab), async () => {
  const site = await openSite(3)
  onTestFinished(() => site.close())
  await startEnsemble(site.lab, ['zk1', 'zk2', 'zk3'], { version: '3.8.6' })
  const operator = await site.operatorFor('zk1')
  await succeeds(operator, 'backup')
  expect(JSON.parse(await succeeds(operator, 'status', '--json')).causes).toEqual([])
  const config = '$(tr "\\0" "\\n" </proc/$(systemctl show -p MainPID --value zookeeper)/cmdline | tail -n 1)'

  await onNode(site.lab, 'zk2', `echo tickTime=2s >>${config}; systemctl restart --no-block zookeeper`)

  await expectStatus(operator, /^ZooKeeper on zk2 .*\(exit 2.*NumberFormatException.* tickTime in zoo.cfg: 2s, was \d+/)
  expect((await type(operator, 'check')).top).toMatch(/^ZooKeeper on zk2 .*\(exit 2/)
  expect((await type(operator, 'node diff zk2')).top).toContain('tickTime in zoo.cfg: 2s')
  const page = join(site.store, 'status.html')
  await succeeds(operator, 'status', '--html', page)
  expect(readFileSync(page, 'utf8')).toContain('tickTime in zoo.cfg: 2s')
})
