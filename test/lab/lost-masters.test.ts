// @module-tag extended
// The lab's masters behave as DC/OS' do when they lose their disks. Told in order, without dcosctl.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { unless } from '../utils/needs.ts'
import { databasesMissing } from './cockroach-program.ts'
import {
  addIamUser,
  getEtcdKey,
  listIamUsers,
  putEtcdKey,
  untilDatabasesServe,
  untilIamHasAllCopies,
} from './databases.ts'
import { type Lab, labUnavailable, labUp } from './lab.ts'
import { bestMesos } from './real-mesos/install.ts'
import { upgradeScriptPath } from './services/upgrade-script-path.ts'

const masters = ['m1', 'm2', 'm3']
const mesos = process.env.LAB_MESOS === 'simulated' ? 'simulated' : bestMesos()
const missing = labUnavailable({ s3: false }) ?? databasesMissing()
const patiently = { timeout: 60_000, interval: 1_000 }

describe(`masters with ${mesos} Mesos and databases`, unless(missing), () => {
  let folder = ''
  let lab: Lab

  async function on(node: string, script: string): Promise<string> {
    const { exit, stdout, stderr } = await lab.node(node).exec(script, { timeout: 120 })
    if (exit !== 0) throw new Error(`${node}: ${script}: exit ${exit}\n${stdout}${stderr}`)
    return stdout.trim()
  }
  const onMasters = (script: string) => Promise.all(masters.map(master => on(master, script)))
  const install = (node: string) =>
    on(node, `curl -fsS ${lab.description.bootstrapUrl}/2.1.1/dcos_install.sh | bash -s master`)
  const idOf = (node: string) => on(node, 'cat /var/lib/dcos/cluster-id')
  const get = (port: number, path: string, filter: string) =>
    on('m1', `curl -fsS m1:${port}${path} >/tmp/answer && jq -c '${filter}' /tmp/answer`)
  const taskIds = async (): Promise<string[]> =>
    JSON.parse(
      await get(8080, '/v2/apps?embed=apps.tasks', '[.apps[].tasks[] | select(.state == "TASK_RUNNING").id] | sort'),
    )
  const znode = (words: string) => on('m1', `/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/${words}`)

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'lab-lost-masters-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 1, s3: false, mesos, databases: true })
    await untilDatabasesServe(lab)
  })

  afterAll(async () => {
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test('start with the id of the lab, and share their keys and users', async () => {
    await putEtcdKey(lab, '/calico/pool', 'blue')
    await addIamUser(lab, 'ada', 'm2')

    expect(await Promise.all([...masters, 'a1'].map(idOf))).toEqual(Array(4).fill(lab.description.clusterId))
    expect(await getEtcdKey(lab, '/calico/pool', 'm3')).toBe('blue')
    expect(await listIamUsers(lab, 'm3')).toEqual(['ada', 'bootstrapuser'])
  })

  test('a dump replaces the users, and one that does not load changes nothing', async () => {
    await on('m1', '/opt/mesosphere/bin/iam-database-backup /root/iam.sql')
    await addIamUser(lab, 'bob')
    const restore = '/opt/mesosphere/bin/iam-database-restore'

    await expect(on('m1', `head -c 60 /root/iam.sql >/root/cut.sql; ${restore} /root/cut.sql`)).rejects.toThrow(
      'exit 1',
    )
    expect(await listIamUsers(lab)).toContain('bob')
    await on('m1', `${restore} /root/iam.sql`)
    expect(await listIamUsers(lab, 'm2')).toEqual(['ada', 'bootstrapuser'])
  })

  test('Marathon kills the task whose instance is not in ZooKeeper, and keeps the others', async () => {
    await expect.poll(taskIds, patiently).toHaveLength(4)
    const [stranger = '', ...known] = await taskIds()
    const listed = await znode('znodes.ts m1:2181 /marathon/state/instance')
    const path = new RegExp(`/marathon/state/instance/\\w/${stranger.replace('._app.1', '')}`).exec(listed)?.[0]
    await onMasters('systemctl stop dcos-marathon')
    await znode(`remove-znodes.ts m1 2181 ${path}`)

    await onMasters('systemctl start dcos-marathon')

    const inMesos = () => on('m1', `curl -fsSL m1:5050/state | jq -c '[.frameworks[].tasks[].id]'`)
    await expect.poll(inMesos, patiently).not.toContain(stranger)
    await expect.poll(taskIds, patiently).toHaveLength(4)
    expect(await taskIds()).toEqual(expect.arrayContaining(known))
  })

  test('one that is wiped and installed again joins all three, and an upgraded one stays in them', async () => {
    await untilIamHasAllCopies(lab)
    await lab.fault('wipe', 'm2')
    await install('m2')
    await untilDatabasesServe(lab)
    await untilIamHasAllCopies(lab)
    const script = `${lab.description.bootstrapUrl}${upgradeScriptPath('2.1.1', '2.2.1')}`
    await on('m3', `curl -fsS ${script} | bash -s -- --skip-checks`)
    await untilDatabasesServe(lab)

    for (const master of ['m2', 'm3']) {
      expect(await idOf(master)).toBe(lab.description.clusterId)
      expect(await getEtcdKey(lab, '/calico/pool', master)).toBe('blue')
      expect(await listIamUsers(lab, master)).toContain('ada')
    }
    expect(await on('m2', '/opt/mesosphere/bin/dcos-etcdctl diagnostic')).toContain('"etcd-10.77.0.12"')
    await onMasters('/opt/mesosphere/bin/dcos-etcdctl backup /root/etcd.tar.gz')
  })

  test('a unit that a drop-in holds is not started by the installer, and nothing of it is on the disk', async () => {
    await Promise.all(masters.map(master => lab.fault('wipe', master)))
    const dropIns = '/etc/systemd/system/dcos-exhibitor.service.d'
    await onMasters(
      `mkdir -p ${dropIns}; touch /root/held; printf '[Unit]\\nConditionPathExists=!/root/held\\n' >${dropIns}/hold.conf`,
    )

    await Promise.all(masters.map(install))

    expect(await on('m1', 'systemctl is-active dcos-exhibitor || true')).toBe('inactive')
    expect(await on('m1', "cd /var/lib/dcos && find * -printf '%p %u\\n'")).toBe(
      ['bouncer', 'cockroach', 'etcd', 'exhibitor', 'marathon', 'metronome']
        .map(name => `${name} dcos_${name}`)
        .join('\n'),
    )
  })

  test('all that were wiped become an empty cluster with a new id, which an agent takes when dcos-net restarts', async () => {
    await onMasters('rm /root/held; systemctl start dcos-exhibitor')
    await untilDatabasesServe(lab)

    const [id, ...others] = await Promise.all(masters.map(idOf))
    expect(id).not.toBe(lab.description.clusterId)
    expect(others).toEqual([id, id])
    await expect.poll(() => get(8080, '/v2/apps', '.apps'), patiently).toBe('[]')
    await expect.poll(() => get(9000, '/v1/jobs', '.'), patiently).toBe('[]')
    expect(await getEtcdKey(lab, '/calico/pool')).toBeUndefined()
    expect(await listIamUsers(lab)).toEqual([])
    expect(await idOf('a1')).toBe(lab.description.clusterId)
    await on('a1', 'systemctl restart dcos-net')
    expect(await idOf('a1')).toBe(id)
  })

  test('the new cluster runs an app', async () => {
    const app = '{"id": "/new", "cmd": "sleep 9999", "cpus": 0.1, "mem": 16}'
    await on('m1', `curl -fsS -H 'Content-Type: application/json' -d '${app}' m1:8080/v2/apps`)

    await expect.poll(taskIds, patiently).toEqual([expect.stringMatching(/^new\.instance-/)])
  })

  test('empty databases found no cluster while ZooKeeper lists members', async () => {
    await onMasters('systemctl stop dcos-etcd dcos-cockroach; rm -r /var/lib/dcos/etcd/* /var/lib/dcos/cockroach/*')

    await onMasters('systemctl start dcos-cockroach')

    await expect(on('m1', 'systemctl start dcos-etcd')).rejects.toThrow('exit 1')
    expect(await on('m1', 'journalctl -u dcos-etcd')).toContain('as members, and none is healthy')
    await expect(listIamUsers(lab)).rejects.toThrow('cannot dial server')
    expect(await on('m1', 'systemctl is-active dcos-cockroach')).toBe('active')
  })

  test('dcos-etcdctl restores a snapshot on all of them', async () => {
    await onMasters('systemctl stop dcos-etcd; /opt/mesosphere/bin/dcos-etcdctl restore /root/etcd.tar.gz')
    await onMasters('systemctl start dcos-etcd')

    expect(await getEtcdKey(lab, '/calico/pool', 'm2')).toBe('blue')
  })
})
