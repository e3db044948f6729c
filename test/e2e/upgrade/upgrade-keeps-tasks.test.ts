// @module-tag extended
// Restarts and an upgrade on real Mesos, with other frameworks beside Marathon.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { realMesosMissing } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { askLeader, listRunningTasks, startFramework, startJob } from '../helpers/jobs.ts'
import { agentsOf, onNode, versionOn } from '../helpers/lab-cluster.ts'
import { clusterFileOf, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const soon = { timeout: 90_000, interval: 1000 }
const settings = '/var/lib/dcos/mesos-slave-common'

describe('with real Mesos', unless(labUnavailable({ s3: false }) ?? realMesosMissing()), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-keeps-tasks-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 2, s3: false, mesos: 'real' })
    operator = operatorOf(lab)
    await untilWell(operator)
    await until('the apps run', 60, async () => (await listRunningTasks(lab)).length === 4)
    await startFramework(lab, 'db', 'checkpoint')
    await startFramework(lab, 'batch', 'no-checkpoint')
    for (const agent of agentsOf(lab)) await startJob(lab, 'db', agent)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  async function type(...args: readonly string[]) {
    const { exit, stdout, stderr } = await operator.dcosctl(args, { timeout: 800 })
    return { exit, text: `${stdout}${stderr}`.replaceAll(/\s+/g, ' ') }
  }
  const restart = (...args: readonly string[]) =>
    type('node', 'restart', ...args, '--reason', 'a test', '--confirm', 'lab')
  const exits = (exit: number, text: string) => ({ exit, text: expect.stringContaining(text) })
  const listProcesses = () =>
    Promise.all(
      agentsOf(lab).map(agent =>
        onNode(lab, agent, 'pgrep -f "sleep infinit[y]|finish-d[b]" -P "$(pgrep -d, -f executo[r])"'),
      ),
    )
  const waitBriefly = () => {
    const { patience } = clusterFileOf(lab, folder)
    operator.writeFile({ patience: { ...patience, cluster: { within: '3s', every: '1s', steady: '0s' } } })
  }

  test('a backup and a whole upgrade leave every task as it is', async () => {
    const before = [await listRunningTasks(lab), await listProcesses()]

    expect(await type('backup')).toMatchObject({ exit: 0 })
    expect(await type('upgrade', '--rehearse')).toMatchObject({ exit: 0 })
    expect(await type('upgrade', '--confirm', 'lab', '--verbose')).toEqual(
      exits(0, 'Mesos has lost no task (6 still running)'),
    )

    expect(await versionOn(lab, 'a2')).toBe('2.2.1')
    expect([await listRunningTasks(lab), await listProcesses()]).toEqual(before)
  })

  test('the task of a framework that does not checkpoint is named, and ends only if that is accepted', async () => {
    await startJob(lab, 'batch', 'a1')
    const named = 'batch: job-1 on a1 (the framework does not checkpoint)'

    expect(await type('node', 'restart', 'a1', '--plan')).toEqual(exits(0, named))
    expect(await restart('a1')).toEqual(exits(10, named))
    expect(await listRunningTasks(lab)).toContain('batch/job-1')

    const { patience, upgrade } = clusterFileOf(lab, folder)
    const briefly = { patience: { ...patience, agent: { within: '30s', every: '1s', steady: '0s' } } }
    operator.writeFile(briefly)
    const paused = await restart('a1', '--accept', 'task-loss')
    expect(paused).toEqual(exits(20, 'batch lacks 1 task that ran on a1'))
    expect(paused.text).toContain('1 ended as accepted')
    expect(await listRunningTasks(lab)).not.toContain('batch/job-1')

    operator.writeFile({ ...briefly, upgrade: { ...upgrade, frameworks: { batch: 'may-end' } } })
    expect(await type('run', 'resume')).toEqual(exits(0, 'finished'))
  })

  test('a job that starts during the run is waited for', async () => {
    await onNode(lab, 'a2', `echo MESOS_GC_DELAY=soon >>${settings}`)
    waitBriefly()
    expect(await restart('a2')).toEqual(exits(20, 'MESOS_GC_DELAY is "soon"'))
    await startJob(lab, 'batch', 'a2')
    await onNode(lab, 'a2', `sed -i /GC_DELAY/d ${settings}`)

    const resumed = operator.start(['run', 'resume', '--verbose'])
    await expect.poll(() => resumed.output, soon).toContain('1 task would end: batch: job-2 on a2')
    await onNode(lab, 'a2', 'touch /run/finish-batch')

    expect((await resumed.ended).exit, resumed.output).toBe(0)
    expect(await askLeader(lab, '/tasks?task_id=job-2')).toContain('TASK_FINISHED')
  })

  test('a task that dies while its agent is down pauses the run, although Marathon would not notice', async () => {
    const dropIn = '/etc/systemd/system/dcos-mesos-slave.service.d/kill.conf'
    const kill = 'kill -9 $(ps -o ppid=,pid= -p $(pgrep -of "finish-d[b]"))'
    await onNode(
      lab,
      'a2',
      `echo '${kill}' >/root/kill; printf '[Service]\\nExecStopPost=-/bin/sh /root/kill\\n' >${dropIn}; systemctl daemon-reload`,
    )

    expect(await restart('a2')).toEqual(exits(20, 'Mesos has lost 1 task: db: job-2 on a2'))

    await onNode(lab, 'a2', `rm ${dropIn}; systemctl daemon-reload`)
    expect(await type('run', 'resume', '--override', 'agents/a2/tasks-kept', '--reason', 'a test')).toEqual(
      exits(20, 'db lacks 1 task that ran on a2'),
    )
    // The first override has allowed its loss, and only this one ends the wait for its return.
    expect(await type('run', 'resume', '--override', 'agents/a2/tasks-return', '--reason', 'a test')).toEqual(
      exits(0, 'finished'),
    )
  })

  test('tasks that systemd would stop with their agent are named, and it does stop them', async () => {
    const dropIn = '/etc/systemd/system/dcos-mesos-slave.service.d/stop-all.conf'
    await onNode(lab, 'a1', `printf '[Service]\\nKillMode=control-group\\n' >${dropIn}; systemctl daemon-reload`)

    expect(await restart('a1')).toEqual(exits(10, 'db: job-1 on a1 (systemd stops its executor with the agent)'))

    await onNode(lab, 'a1', `systemctl restart dcos-mesos-slave; rm ${dropIn}; systemctl daemon-reload`)
    await expect.poll(() => listRunningTasks(lab), soon).not.toContain('db/job-1')
  })

  test("the cause of an agent's failure is that of its last start", async () => {
    const startWith = (line: string) =>
      onNode(lab, 'a2', `echo 'MESOS_ATTRIBUTES=os:linux\n${line}' >${settings}; systemctl restart dcos-mesos-slave`)
    const check = async () => (await type('check')).text

    await startWith('MESOS_HOSTNAME=a2.example.test')
    await expect.poll(check, soon).toContain('Hostname changed from 10.77.0.22 to a2.example.test')
    await startWith('MESOS_GC_DELAY=soon')
    await expect.poll(check, soon).toContain("Failed to load flag 'gc_delay'")
    expect(await check()).not.toMatch(/Hostname changed|attributes or resources/)

    await startWith('')
    await untilWell(operator)
  })

  test('check fails while the work directory of an agent is on a full disk', async () => {
    const work = '/var/lib/mesos/slave'
    await onNode(lab, 'a2', `mount -t tmpfs -o size=1m tmpfs ${work}; cat /dev/zero >${work}/filler || true`)
    const result = await type('check')
    await onNode(lab, 'a2', `umount -l ${work}`)

    expect(result).toEqual(exits(3, work))
  })

  test('a machine in maintenance holds nothing up, and the advice ends its maintenance', async () => {
    const machine = { hostname: '10.77.0.22', ip: '10.77.0.22' }
    const unavailability = { start: { nanoseconds: Date.now() * 1e6 } }
    await askLeader(lab, '/maintenance/schedule', { windows: [{ machine_ids: [machine], unavailability }] })
    await onNode(lab, 'a1', `echo MESOS_GC_DELAY=soon >>${settings}`)
    expect(await restart('--agents')).toMatchObject({ exit: 20 })
    await onNode(lab, 'a1', `sed -i /GC_DELAY/d ${settings}`)
    await askLeader(lab, '/machine/down', [machine])
    await expect.poll(async () => (await listRunningTasks(lab)).length, soon).toBe(4)
    operator.writeFile({})

    expect(await type('run', 'resume')).toEqual(exits(0, 'Left out, since in maintenance: a2.'))

    expect(await type('check')).toEqual(exits(0, 'a2 in maintenance'))
    expect(await restart('a1')).toMatchObject({ exit: 0 })

    const { stderr } = await operator.dcosctl(['node', 'activate', 'a2'])
    const [, leader = '', command = ''] = /dcosctl node exec (m\d) -- '(.*)'/.exec(stderr) ?? []
    expect(await type('node', 'exec', leader, '--', command), stderr).toMatchObject({ exit: 0 })
    await expect.poll(async () => (await type('status')).text, soon).toContain('2 active')
  })
})
