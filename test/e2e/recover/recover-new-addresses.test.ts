// Masters are lost, and their new machines have other addresses.
// @module-tag extended

import { readFileSync, writeFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { untilDatabasesServe } from '../../lab/databases.ts'
import { type Lab, labUnavailable } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { genconf, installerPath, setUpBootstrapHost } from '../helpers/bootstrap-host.ts'
import { agentsOf, mastersOf } from '../helpers/lab-cluster.ts'
import { recoverySite } from '../helpers/recovery-site.ts'
import { drive, untilTold } from '../helpers/run-story.ts'

const needs = unless(labUnavailable({ s3: false }) ?? databasesMissing())
const recover = 'recover latest --confirm lab --reason fire --accept empty-machine'
const addressesOf = (lab: Lab) => mastersOf(lab).map(node => lab.node(node).address)

/** CockroachDB takes that long to give a replaced master its copies. */
const patient = () => ({ patience: { master: { within: '5m', every: '1s', steady: '1s' } } })

type Site = ReturnType<typeof recoverySite>

async function generateInstaller({ lab, on }: Site, more = ''): Promise<void> {
  const list = `master_list: [${addressesOf(lab)}]\\n${more}`
  await on('m1', `cd ${genconf} && sed -i '/^master_list/,$d' config.yaml && printf '${list}' >>config.yaml`)
  await on('m1', `cd ${genconf}/.. && bash ${installerPath(lab.description.version)}`)
}

describe(`with ${bestMesos()} Mesos and a static list`, needs, () => {
  const site = recoverySite({ masters: 3, agents: 2 }, patient)
  const { type, on } = site

  test('three masters come back at three new addresses, and the agents keep their tasks', async () => {
    const { lab, operator } = site
    await setUpBootstrapHost(lab)
    await type('backup')
    const [tasks, databases, file] = [
      await site.readTasks(),
      await site.readDatabases(),
      readFileSync(operator.configPath, 'utf8'),
    ]
    const two = await site.move('m1', 'm2')
    await lab.fault('power-cut', 'm3')
    expect(await type(`${recover} ${two}`, 10)).toContain('--new-address m3=ADDRESS')
    const moved = `${recover} ${two} ${await site.move('m3')}`

    expect(await type(moved, 10)).toContain('It has a wrong master_list')
    await generateInstaller(site, 'telemetry_enabled: false\\n')
    expect(await type(moved, 10)).toContain('It has a wrong telemetry_enabled')
    await generateInstaller(site)
    await lab.fault('operator-cut', 'a2')
    expect(await type(moved, 10)).toMatch(
      /a2 can't be reached.*old-masters-gone --accept new-master-list --accept task-loss/,
    )
    await lab.fault('operator-cut', 'a2', 'off')
    const accepted = `${moved} --accept old-masters-gone --accept new-master-list`
    await type(accepted.replace(/--fingerprint \S+ |--confirm lab /g, '').concat(' --plan'))
    expect(readFileSync(operator.configPath, 'utf8')).toBe(file)
    await type(accepted)

    expect(readFileSync(operator.configPath, 'utf8')).toBe(file.replaceAll(/(address: 10\.77\.0\.)1(\d)/g, '$122$2'))
    expect(await site.readTasks()).toEqual(tasks)
    expect(await site.readDatabases()).toEqual(databases)
    await site.expectWorkingCluster('/new')
    expect(await type('status')).not.toMatch(/upgrade|behind/)
    await type('check')
  })

  test('an agent finds them after a reboot', async () => {
    await site.lab.fault('reboot', 'a1')

    expect(JSON.parse(await on('a1', 'cat /opt/mesosphere/etc/master_list'))).toEqual(addressesOf(site.lab))
    await site.expectWorkingCluster('/newer')
  })

  test('after a restore of the old ZooKeeper, a replaced master still joins both databases', async () => {
    const [first = ''] = site.operator.runs()
    await type(`restore ${first} --only zookeeper --confirm lab`)

    await site.loseAndReinstall('m3')

    await untilDatabasesServe(site.lab)
    expect((await site.readDatabases()).keys).toEqual(['old', 'old', 'old'])
  })
})

describe(`with ${bestMesos()} Mesos and a load balancer`, needs, () => {
  const site = recoverySite({ masters: 3, agents: 1, loadBalancer: true }, patient)
  const { type, on } = site

  test('two masters come back at new addresses beside a survivor, with its newer data', async () => {
    const { lab } = site
    await type('backup')
    await site.expectWorkingCluster('/newer-than-the-backup')
    const [first = ''] = site.operator.runs()
    const tasks = await site.readTasks()
    const moved = `${recover.replace('latest', first)} ${await site.move('m1', 'm2')} --accept lose-newer-users`
    for (const node of [...mastersOf(lab), ...agentsOf(lab)])
      await on(node, `echo '${JSON.stringify(addressesOf(lab))}' >/etc/lab/load-balancer`)

    await on('a1', 'ip addr add 10.77.0.11/24 dev eth0')
    await on('a1', `systemd-run --unit old /opt/lab/bin/node -e "net.createServer().listen(5050, '10.77.0.11')"`)
    expect(await type(`${moved} --accept old-masters-gone`, 10)).toContain('A master still answers at 10.77.0.11')
    await on('a1', 'systemctl stop old; ip addr del 10.77.0.11/24 dev eth0')
    expect(await type(moved, 10)).toContain('add: --accept old-masters-gone The whole command:')
    await type(`${moved} --accept old-masters-gone`)

    expect(await site.readTasks()).toEqual(tasks)
    await site.expectWorkingCluster('/new')
    await site.loseAndReinstall('m2')
    expect((await site.readDatabases()).keys).toEqual(['old', 'old', 'old'])
  })
})

describe('with simulated Mesos and a static list', needs, () => {
  const site = recoverySite({ masters: 1, agents: 2, mesos: 'simulated' })
  const { type, on } = site
  const ofNewList = '--accept old-masters-gone --accept new-master-list'
  const listOn = async (agent: string) => JSON.parse(await on(agent, 'cat /opt/mesosphere/etc/master_list'))

  test('the only master comes back at a new address', async () => {
    await setUpBootstrapHost(site.lab)
    await type('backup')
    const tasks = await site.readTasks()
    const moved = await site.move('m1')
    await generateInstaller(site)

    await type(`${recover} ${moved} ${ofNewList}`)

    expect(await site.readTasks()).toEqual(tasks)
    await site.expectWorkingCluster('/new')
  })

  test("it returns to the first backup's address by an edited cluster file, and the agents follow", async () => {
    const { lab, operator } = site
    const [first = ''] = operator.runs()
    const [fingerprint] = (await site.move('m1')).split(' --new-address')
    const file = readFileSync(operator.configPath, 'utf8')
    writeFileSync(operator.configPath, file.replace('10.77.0.221', '10.77.0.11'))
    await generateInstaller(site)
    const back = `${recover.replace('latest', first)} ${fingerprint} --accept end-newer-tasks`

    expect(await type(back, 10)).toContain('No master answers at 10.77.0.221.')
    await type(`${back} ${ofNewList}`)

    for (const agent of agentsOf(lab)) expect(await listOn(agent)).toEqual(['10.77.0.11'])
    await site.expectWorkingCluster('/back')
  })

  test('an agent dies before it has the new list, and the way that the pause offers leads on', async () => {
    const { lab, operator } = site
    const backup = operator.runs().at(-1) ?? ''
    const moved = await site.move('m1')
    await generateInstaller(site)
    const typed = drive(operator, `${recover} ${moved} ${ofNewList}`.split(' '))
    await untilTold(typed, 'step-started', undefined, 240)
    await lab.fault('power-cut', 'a2')

    const { exit, stdout, stderr } = await typed.ended
    const [, offered = ''] = /if a2 is gone.*?dcosctl (recover \d.*?) --reason/s.exec(stderr) ?? []
    expect([exit, offered], stdout + stderr).toEqual([21, expect.stringMatching(`${backup}[^]*new-master-list`)])
    await type('run abandon --reason gone')
    const again = `${offered.replaceAll(/\s+/g, ' ')} --reason gone --confirm lab`
    expect(await type(again, 10)).toMatch(/a2 can't be reached.*--accept task-loss/)
    await type(`${again} --accept task-loss`)

    expect(await listOn('a1')).toEqual(['10.77.0.221'])
    await lab.fault('power-cut', 'a2', 'off')
    await on('a2', `echo '["10.77.0.221"]' >/opt/mesosphere/etc/master_list`)
    await site.expectWorkingCluster('/again')
  })
})
