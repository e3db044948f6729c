// @module-tag extended
// A cluster that is not set up like the lab's others: work directories and role files of its own, an agent that somebody gave up, no check runner.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { createJob, deleteJob, jobsNow } from '../helpers/lab-apps.ts'
import { leadersOf, mastersOf, onNode } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const masterFolder = '/data/mesos-master'
const usualMasterFolder = '/var/lib/dcos/mesos/master'
const agentFolder = '/data/mesos-agent'

describe(`a cluster with ${bestMesos()} Mesos and settings of its own`, unless(labUnavailable({ s3: false })), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-settings-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 2, s3: false, mesos: bestMesos() })
    operator = operatorOf(lab)
    await untilWell(operator)
    const move = (unit: string, from: string, to: string, file: string, workDir = to) =>
      `systemctl stop ${unit}; mkdir -p ${dirname(to)} ${file.replace(/\/[^/]*$/, '')}; mv ${from} ${to}; echo MESOS_WORK_DIR=${workDir} >>${file}`
    await onNode(
      lab,
      'a2',
      move('dcos-mesos-slave', '/var/lib/mesos/slave', agentFolder, '/var/lib/dcos/mesos-slave-common'),
    )
    // Mesos' links to the latest agent and containers are absolute.
    const relink = 'ln -sfn "$(dirname "$0")/$(basename "$(readlink "$0")")" "$0"'
    await onNode(lab, 'a2', `find ${agentFolder} -name latest -type l -exec sh -c '${relink}' {} ';'`)
    const settings = '/etc/mesosphere/mesos/master.env'
    // The overlay's log stays where it is (dcos/dcos gen/dcos-config.yaml).
    const moveMaster = move(
      'dcos-mesos-master',
      `${usualMasterFolder}/replicated_log`,
      `${masterFolder}/replicated_log`,
      settings,
      masterFolder,
    )
    await Promise.all(mastersOf(lab).map(node => onNode(lab, node, moveMaster)))
    await Promise.all(mastersOf(lab).map(node => onNode(lab, node, 'systemctl start dcos-mesos-master || true')))
    await onNode(lab, 'a2', 'systemctl start dcos-mesos-slave || true')
    await untilWell(operator)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test('its replicated logs are backed up and restored where config.yaml put them', async () => {
    await createJob(lab, { id: 'last', run: { cmd: 'true', cpus: 0.1, mem: 32 } })
    await createJob(lab, { id: 'first', dependencies: [{ id: 'last' }], run: { cmd: 'true', cpus: 0.1, mem: 32 } })
    const taken = await operator.dcosctl(['backup'])
    expect(taken.exit, taken.stderr).toBe(0)

    const restored = await operator.dcosctl(['restore', 'latest', '--only', 'replicated-log', '--confirm', 'lab'])

    expect(restored.exit, restored.stderr).toBe(0)
    for (const node of mastersOf(lab)) {
      expect(await onNode(lab, node, `ls -d ${masterFolder}/.dcosctl-restore-*/old/replicated_log`)).toContain('old')
      expect(await onNode(lab, node, `ls ${masterFolder}`)).not.toContain('overlay')
      expect((await onNode(lab, node, `ls ${usualMasterFolder}`)).trim()).toBe('overlay_replicated_log')
    }
  })

  test('jobs that depend on each other are restored', async () => {
    await deleteJob(lab, 'first')
    await deleteJob(lab, 'last')
    await createJob(lab, { id: 'a-new', run: { cmd: 'true', cpus: 0.1, mem: 32 } })
    await createJob(lab, { id: 'newer', dependencies: [{ id: 'a-new' }], run: { cmd: 'true', cpus: 0.1, mem: 32 } })

    const restore = ['restore', 'latest', '--only', 'metronome', '--how', 'mirror', '--confirm', 'lab']
    const restored = await operator.dcosctl(restore)

    expect(restored.exit, restored.stderr).toBe(0)
    expect([...(await jobsNow(lab)).keys()]).toEqual(['clean-up', 'first', 'last', 'nightly.report'])
  })

  test('a mirror of the apps deletes the groups that it empties', async () => {
    const app = JSON.stringify({ id: '/later/app', cmd: 'sleep 1000', cpus: 0.1, mem: 32, instances: 0 })
    const url = `http://${lab.node('m1').address}:8080/v2/apps/later/app`
    await onNode(lab, 'm1', `curl -fsS -X PUT -H 'Content-Type: application/json' -d '${app}' ${url}`)
    await untilWell(operator)

    const { stdout } = await operator.dcosctl(['restore', 'latest', '--only', 'marathon', '--how', 'mirror', '--plan'])

    expect(stdout).toContain('Delete the empty group /later')
  })

  test('an agent without a check runner, as in DC/OS 1.10, is restarted', async () => {
    // From 1.12 on, a missing runner is a fault.
    const versionFile = '/opt/mesosphere/etc/dcos-version.json'
    const pretend = `jq '.version = "1.10.11"' /root/version.json >${versionFile}`
    await onNode(
      lab,
      'a1',
      `rm /opt/mesosphere/bin/dcos-check-runner; cp ${versionFile} /root/version.json; ${pretend}`,
    )

    const restarted = await operator.dcosctl(['node', 'restart', 'a1', '--reason', 'a test', '--confirm', 'lab'])
    await onNode(lab, 'a1', `cat /root/version.json >${versionFile}`)

    expect(restarted.exit, restarted.stderr).toBe(0)
    expect(JSON.stringify(await operator.journalOf())).toContain('this release has no checks of its own')
  })

  test('an agent that somebody marked gone is named, and what check says lets it in again', async () => {
    const { mesos = '' } = await leadersOf(lab)
    const id = (await onNode(lab, 'a2', `basename $(readlink ${agentFolder}/meta/slaves/latest)`)).trim()
    const call = JSON.stringify({ type: 'MARK_AGENT_GONE', mark_agent_gone: { agent_id: { value: id } } })
    const url = `http://${lab.node(mesos).address}:5050/api/v1`
    await onNode(lab, mesos, `curl -fsS -H 'Content-Type: application/json' -d '${call}' ${url}`)

    const checked = await operator.dcosctl(['check', 'agents-registered'])
    const status = await operator.dcosctl(['status'])

    const said = (text: string) => text.replaceAll(/\s+/g, ' ')
    expect(said(checked.stdout + checked.stderr)).toContain(`Mesos refuses a2: its id ${id} was marked gone at`)
    expect(said(status.stdout)).toContain('Mesos refuses a2')
    const remedy = `dcosctl node exec a2 --sudo -- rm ${agentFolder}/meta/slaves/latest`
    expect(said(checked.stdout + checked.stderr)).toContain(remedy)
    await operator.dcosctl(remedy.split(' ').slice(1))
    await until('all agents are active', 60, async () => (await operator.dcosctl(['check'])).exit === 0, 1000)
  })

  test('an agent that does not start with other attributes is named, with the file to change', async () => {
    const file = '/var/lib/dcos/mesos-slave-common'
    const check = async () => {
      const { stdout, stderr } = await operator.dcosctl(['check', 'agents-registered'])
      return (stdout + stderr).replaceAll(/\s+/g, ' ')
    }

    await onNode(lab, 'a1', `sed -i s/os:linux/os:other/ ${file}; systemctl restart dcos-mesos-slave`)

    await expect
      .poll(check, { timeout: 60_000 })
      .toMatch(/a1 does not start: "Configuration change not permitted .* attribute 'os' changed from linux to other/)
    expect(await check()).toContain(file)
    await onNode(lab, 'a1', `sed -i s/os:other/os:linux/ ${file}`)
    await untilWell(operator)
  })
})
