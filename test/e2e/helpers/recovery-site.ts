// A cluster with a backup, an etcd key and a user, and what tests of `dcosctl recover` do to it and ask of it.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect } from 'vitest'
import { showHostKeysCommand } from '../../../src/clients/ssh/errors.ts'
import { addIamUser, getEtcdKey, listIamUsers, putEtcdKey, untilDatabasesServe } from '../../lab/databases.ts'
import { until } from '../../lab/deadline.ts'
import { type Lab, type LabOptions, labUp } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { putApp } from './lab-apps.ts'
import { agentsOf, appsOf, leadersOf, mastersOf, onNode, swapTakes, taskProcessesOn } from './lab-cluster.ts'
import { type FileOfCluster, type Operator, operatorOf, untilWell } from './operator.ts'

export function recoverySite(options: LabOptions, file: (folder: string) => Partial<FileOfCluster> = () => ({})) {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-recover-'))
  const site = { folder } as { folder: string; lab: Lab; operator: Operator }
  const on = async (node: string, script: string) => (await onNode(site.lab, node, script, 120)).trim()

  beforeAll(async () => {
    site.lab = await labUp({ dir: join(folder, 'lab'), s3: false, mesos: bestMesos(), databases: true, ...options })
    const { lab } = site
    swapTakes(lab, 1, [...mastersOf(lab), ...agentsOf(lab)])
    site.operator = operatorOf(lab, { file: { store: { directory: folder }, ...file(folder) } })
    await untilAppsRun()
    await untilDatabasesServe(lab)
    await untilWell(site.operator, 180)
    await putEtcdKey(lab, '/key', 'old')
    await addIamUser(lab, 'old-user')
  })

  afterAll(async () => {
    await site.operator?.close()
    await site.lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  const untilAppsRun = () =>
    until('the apps run', 180, async () => {
      const apps = await appsOf(site.lab).catch(() => [])
      return apps.length > 0 && apps.every(({ tasks, instances }) => tasks.length === instances)
    })

  /** Returns the output, without line breaks. */
  async function type(command: string, wanted = 0): Promise<string> {
    const { exit, stdout, stderr } = await site.operator.dcosctl(command.split(' '), { timeout: 500 })
    if (process.env.SHOW_OUTPUT) console.log(`$ dcosctl ${command}\n${stderr}${stdout}`)
    expect(exit, `${command}\n${stderr}${stdout}`).toBe(wanted)
    return `${stderr}${stdout}`.replaceAll(/\s+/g, ' ')
  }

  /** Replaces the machines, and returns the flags with the fingerprints that their consoles show. */
  async function lose(...masters: readonly string[]): Promise<string> {
    await Promise.all(masters.map(node => site.lab.fault('power-cut', node)))
    for (const node of masters) await site.lab.fault('power-cut', node, 'off').then(() => site.lab.fault('wipe', node))
    return readFingerprints(masters)
  }

  /** Like `lose`, but the new machines have new addresses. Also returns the flags that name these. */
  async function move(...masters: readonly string[]): Promise<string> {
    await Promise.all(masters.map(node => site.lab.fault('power-cut', node)))
    for (const node of masters) await site.lab.fault('new-address', node)
    const addresses = masters.map(node => `${node}=${site.lab.node(node).address}`)
    return `${await readFingerprints(masters)} --new-address ${addresses.join(',')}`
  }

  const installByHand = (master: string) =>
    on(
      master,
      `curl -fsSo /root/install.sh ${site.lab.description.bootstrapUrl}/dcos_install.sh && bash /root/install.sh master`,
    )

  /** Loses one master of several, and installs it again with dcosctl. */
  async function loseAndReinstall(master: string): Promise<void> {
    await type(`node trust ${master} ${await lose(master)}`)
    const reinstall = `node reinstall ${master} --accept empty-machine --reason test`
    // If it has led, the others take over only once its sessions have expired.
    const canPlan = async () => (await site.operator.dcosctl(`${reinstall} --plan`.split(' '))).exit === 0
    await until('the others have elected leaders', 90, canPlan)
    await type(`${reinstall} --confirm lab`)
  }

  async function readFingerprints(masters: readonly string[]): Promise<string> {
    const keys = await Promise.all(masters.map(node => on(node, String(showHostKeysCommand))))
    return keys.map(line => `--fingerprint ${line.split(' ')[1]}`).join(' ')
  }

  /** The apps with the ids of their tasks, and the tasks' processes, which only real Mesos has. */
  const readTasks = async () => ({
    apps: await appsOf(site.lab),
    processes: await Promise.all(agentsOf(site.lab).map(agent => taskProcessesOn(site.lab, agent))),
  })

  const readDatabases = async () => ({
    keys: await Promise.all(mastersOf(site.lab).map(node => getEtcdKey(site.lab, '/key', node))),
    users: await listIamUsers(site.lab),
  })

  /** Asks the services themselves. Deploys `newApp` on the way. */
  async function expectWorkingCluster(newApp: string): Promise<void> {
    const { lab } = site
    const { mesos = '' } = await leadersOf(lab)
    const state = JSON.parse(await on(mesos, `curl -fsS http://${lab.node(mesos).address}:5050/state`))
    expect(state.frameworks.filter(({ name }: { name: string }) => name === 'marathon')).toHaveLength(1)
    for (const node of [...mastersOf(lab), ...agentsOf(lab)])
      expect(await on(node, 'cat /var/lib/dcos/cluster-id'), node).toBe(lab.description.clusterId)
    await putApp(lab, newApp, { cmd: 'sleep 1000000', cpus: 0.1, mem: 32, instances: 1 })
    await untilAppsRun()
    expect((await appsOf(lab)).map(({ id }) => id)).toContain(newApp)
    await type('backup')
  }

  return Object.assign(site, {
    on,
    type,
    lose,
    move,
    installByHand,
    loseAndReinstall,
    readTasks,
    readDatabases,
    expectWorkingCluster,
  })
}
