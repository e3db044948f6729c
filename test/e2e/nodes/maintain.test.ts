// @module-tag extended
// Real Mesos and real reboots: 3 masters, and 6 agents in 3 zones.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { realMesosMissing } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { appsNow, deleteApp, putApp } from '../helpers/lab-apps.ts'
import { agentsOf, onNode, taskProcessesOn } from '../helpers/lab-cluster.ts'
import { countBootsFromNow, expectExit, maintain } from '../helpers/maintenance.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'
import { drive, untilTold } from '../helpers/run-story.ts'

const zoneOf = (agent: string) => `z${Number(agent.slice(1)) % 3}`
const limit = (within: string) => ({ within, every: '1s', steady: '0s' })

describe('node maintain', {
  ...unless(labUnavailable({ s3: false }) ?? realMesosMissing()),
  timeout: 1_500_000,
}, () => {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-maintain-'))
  const hookLog = join(folder, 'hooks.log')
  let lab: Lab
  let operator: Operator
  const type = (exit: number, args: readonly string[]) => expectExit(operator, exit, args)
  const configure = ({ cluster = '60s', agent = '2m', reboot = '2m' } = {}) =>
    operator.writeFile({
      upgrade: { agents: { atMost: 2, canaries: 1, soak: '0s', zoneBy: { attribute: 'zone' } } },
      hooks: { beforeNode: `echo "out $DCOSCTL_NODE" >>${hookLog}`, afterNode: `echo "in $DCOSCTL_NODE" >>${hookLog}` },
      patience: { cluster: limit(cluster), master: limit('3m'), agent: limit(agent), reboot },
    })

  beforeAll(async () => {
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 6, s3: false, mesos: 'real' })
    operator = operatorOf(lab)
    await untilWell(operator)
    const setZone = (agent: string) =>
      `echo 'MESOS_ATTRIBUTES=os:linux;zone:${zoneOf(agent)}' >>/var/lib/dcos/mesos-slave-common; systemctl restart dcos-mesos-slave`
    await Promise.all(agentsOf(lab).map(agent => onNode(lab, agent, setZone(agent))))
    await untilWell(operator)
    configure()
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test('an app with one instance needs an acceptance', async () => {
    expect(await type(0, ['node', 'maintain', '--agents', '--reboot', 'always', '--plan'])).toMatch(
      /Lost .*This app has one instance, which is DOWN.*\/shop\/queue.*One zone at a time: z0 \(2 agents\)/,
    )
    expect(await type(10, maintain('--agents', '--reboot', 'always'))).toContain('--accept app-outage')
  })

  test('every node is patched and rebooted once, zone by zone, and an app keeps its capacity', async () => {
    for (const id of (await appsNow(lab)).keys()) await deleteApp(lab, id)
    const upgradeStrategy = { minimumHealthCapacity: 0.6, maximumOverCapacity: 1 }
    await putApp(lab, '/web', { cmd: 'sleep infinity', cpus: 0.1, mem: 32, instances: 6, upgradeStrategy })
    const countInstances = async () =>
      (await Promise.all(agentsOf(lab).map(agent => taskProcessesOn(lab, agent).catch(() => [])))).flat().length
    await expect.poll(countInstances, { timeout: 60_000 }).toBe(6)
    const countBoots = await countBootsFromNow(lab)
    writeFileSync(hookLog, '')
    const command = 'sed -i "s/^PRETTY_NAME=.*/PRETTY_NAME=Patched/" /etc/os-release; touch /run/reboot-required'

    const report = type(0, maintain('--masters', '--agents', '--command', command, '--reboot', 'if-needed'))
    const counts: number[] = []
    while (!(await Promise.race([report, pause(500)]))) counts.push(await countInstances())

    expect(await report).toMatch(/a1 to a6, m1 to m3: rebooted, system .* to Patched/)
    expect(await countBoots()).toEqual(Object.fromEntries(lab.description.nodes.map(({ name }) => [name, 1])))
    expect(Math.min(...counts)).toBeOneOf([4, 5])
    expect(await countInstances()).toBe(6)
    const agentHooks = readFileSync(hookLog, 'utf8').match(/a\d/g) ?? []
    expect(agentHooks.map(zoneOf)).toEqual(['z0', 'z1', 'z2'].flatMap(zone => Array(4).fill(zone)))
    await untilWell(operator)
  })

  test('a canary whose command fails is not rebooted, and no other node is touched', async () => {
    const countBoots = await countBootsFromNow(lab)
    writeFileSync(hookLog, '')

    const pauseText = await type(21, maintain('--agents', '--command', 'echo no mirror; false', '--reboot', 'always'))

    expect(pauseText).toMatch(/no mirror.*Still drained: a3/)
    expect([await countBoots(), readFileSync(hookLog, 'utf8')]).toEqual([{}, 'out a3\n'])
    expect(await type(0, ['run', 'abandon', '--reason', 'a test'])).toContain('dcosctl node activate a3')
    await type(0, ['node', 'activate', 'a3', '--confirm', 'lab'])
  })

  test('a dcosctl that is killed during a reboot does not reboot again', async () => {
    const countBoots = await countBootsFromNow(lab)
    const typed = drive(operator, maintain('a1', '--reboot', 'always'))
    await untilTold(typed, 'step-named')
    await expect.poll(() => typed.output, { timeout: 60_000 }).toContain('waiting for its boot')
    typed.kill('SIGKILL')
    await typed.ended

    expect(await type(0, ['run', 'resume'])).toContain('a1: rebooted')
    expect(await countBoots()).toEqual({ a1: 1 })
  })

  test('a patch that masks sshd pauses the run before the reboot, with advice that works', async () => {
    configure({ cluster: '5s' })
    const countBoots = await countBootsFromNow(lab)

    const pauseText = await type(20, maintain('a2', '--command', 'systemctl mask ssh', '--reboot', 'always'))
    expect(await countBoots()).toEqual({})
    await onNode(lab, 'a2', /run `(.*?)` there/.exec(pauseText)?.[1] ?? 'false')

    await type(0, ['run', 'resume'])
    expect(await countBoots()).toEqual({ a2: 1 })
  })

  test('a node that does not return pauses the run, and is not rebooted when it is back', async () => {
    configure({ reboot: '15s' })
    const countBoots = await countBootsFromNow(lab)
    // Debian's unit has a condition on this file. Only the boot itself tests conditions.
    const noSshd = '/etc/ssh/sshd_not_to_be_run'

    const pauseText = await type(21, maintain('a2', '--command', `touch ${noSshd}`, '--reboot', 'always'))
    await onNode(lab, 'a2', `rm ${noSshd}; systemctl start ssh`)

    expect(pauseText).toContain('a2 is not back after 15 s')
    await type(0, ['run', 'resume'])
    expect(await countBoots()).toEqual({ a2: 1 })
  })

  test('a window that is too short pauses with every node in service, and backups still run', async () => {
    // Until a node is timed, the estimate is the longest time limit.
    configure({ agent: '60s' })
    const countBoots = await countBootsFromNow(lab)
    const timeIn = (seconds: number) => `${new Date(Date.now() + seconds * 1000).toISOString().slice(0, 19)}Z`

    // The first node takes more than half of the window, and a busy machine has a minute to get to it.
    const args = maintain('a4', 'a5', '--command', 'sleep 60', '--reboot', 'always', '--until', timeIn(120))

    expect(await type(25, args)).toContain('Agents done: a4; untouched: a5. Code')
    await type(0, ['backup'])
    await type(25, ['run', 'resume'])
    expect(await countBoots()).toEqual({ a4: 1 })

    await type(0, ['run', 'resume', '--until', timeIn(3600)])
    expect(await countBoots()).toEqual({ a4: 1, a5: 1 })
  })

  test('a node that would not come back stops the run before the first one', async () => {
    configure({ cluster: '2s' })
    await onNode(lab, 'a5', 'rm /etc/systemd/system/multi-user.target.wants/dcos.target; systemctl daemon-reload')
    await onNode(lab, 'a6', 'mkdir -p /dcos/volume0 /srv/disk; mount --bind /srv/disk /dcos/volume0')

    expect(await type(20, maintain('--agents', '--reboot', 'always'))).toMatch(
      /a5 .* would not start dcos-mesos-slave.*a6 .*volume0 is mounted, but a boot would not mount it.*No node was changed/,
    )
  })
})
