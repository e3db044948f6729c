// @module-tag extended
// @module-tag alone
// Every example in the manual, typed on a lab. `npm run manual` updates the pages.
// A test needs only the tutorial before it: `npm run manual -- -t 'DC/OS.*(tutorial|upgrade)'`.
// SHOW_OUTPUT=1 prints the whole outputs.
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { archivesUnavailable, ensureArchive } from '../../lab/archive/archive.ts'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { untilDatabasesServe } from '../../lab/databases.ts'
import { until } from '../../lab/deadline.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import type { LayoutOptions } from '../../lab/ensemble/layout.ts'
import { type Lab, type LabOptions, labUnavailable, labUp } from '../../lab/lab.ts'
import { writeTo } from '../../lab/load/load.ts'
import { create } from '../../lab/load/writer.ts'
import { commandsOf } from '../../repo/manual/console.ts'
import { fenced, manualFolder, page } from '../../repo/manual/pages.ts'
import { recording } from '../../repo/manual/picture.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { setUpBootstrapHost } from '../helpers/bootstrap-host.ts'
import { cronHost, cronUnavailable } from '../helpers/cron-host.ts'
import { type Desk, deskOf } from '../helpers/desk.ts'
import { deleteApp, deleteJob, jobsNow, putApp } from '../helpers/lab-apps.ts'
import { agentsOf, leadersOf, mastersOf, onNode, swapTakes } from '../helpers/lab-cluster.ts'
import { type ExampleOptions, listUntypedExamples, recordOutput, typeExample } from '../helpers/manual-examples.ts'

const missing =
  notInstalled(['tmux']) ?? labUnavailable({ s3: false }) ?? cronUnavailable() ?? archivesUnavailable('3.8.8', '3.9.7')
const suiteOptions = unless(missing)
const fingerprintPattern = /SHA256:[\w+/]{43}/

/** Short waits, and no limit for the disk that all hosts share with this machine. */
const labSettings = {
  checks: { limits: { 'disk-space': 0 } },
  patience: {
    cluster: { within: '60s', every: '1s', steady: '0s' },
    master: { within: '2m', every: '1s', steady: '1s' },
    agent: { within: '60s', every: '1s', steady: '0s' },
  },
}

let lab: Lab
let desk: Desk

function useLab(options: LabOptions): void {
  let folder = ''
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-manual-'))
    lab = await labUp({ ...options, dir: join(folder, 'lab'), s3: false })
    desk = deskOf(lab)
  })
  afterAll(async () => {
    desk?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })
}

const show = (pageName: string, words: string, options?: ExampleOptions) => typeExample(desk, pageName, words, options)

async function showAll(pageName: string, ...examples: readonly string[]): Promise<void> {
  for (const words of examples) await show(pageName, words)
}

/** Types a command that no page shows. */
async function type(line: string): Promise<string> {
  const { exit, text } = await desk.type(line)
  expect(exit, text.join('\n')).toBe(0)
  return text.join('\n')
}

/** Replaces keys of the cluster file; undefined removes one. */
function configure(settings: object): void {
  const file = join(desk.home, 'dcosctl.yaml')
  writeFileSync(file, stringify({ ...parse(readFileSync(file, 'utf8')), ...settings }))
}

const readSettingsOn = (pageName: string): object =>
  parse(fenced(page(`${manualFolder}/${pageName}.md`), 'yaml')[0] ?? '')
const confirm = (question: string) => /^Type `(.+)` to continue:$/.exec(question)?.[1]
const untilHealthy = () =>
  until('dcosctl check exits 0', 120, async () => (await desk.type('dcosctl check')).exit === 0, 500)

const untilAgentsAreRegistered = () =>
  until('all agents are registered', 90, async () => {
    const answer = await onNode(lab, 'm1', 'curl -sL http://10.77.0.11:5050/slaves || true')
    return answer.match(/"active":true/g)?.length === agentsOf(lab).length
  })

describe('DC/OS', suiteOptions, () => {
  useLab({ masters: 3, agents: 2 })

  /** Restarts services until the same masters lead as on the pages. */
  async function electUsualLeaders(): Promise<void> {
    const wanted = { zookeeper: 'm2', mesos: 'm2', marathon: 'm3' }
    const units = { zookeeper: 'dcos-exhibitor', mesos: 'dcos-mesos-master', marathon: 'dcos-marathon' }
    await until(`these lead: ${JSON.stringify(wanted)}`, 240, async () => {
      await untilHealthy()
      const leaders = await leadersOf(lab)
      const other = (['zookeeper', 'mesos', 'marathon'] as const).find(each => leaders[each] !== wanted[each])
      if (other === undefined) return true
      const leader = leaders[other]
      if (leader !== undefined) await onNode(lab, leader, `systemctl restart ${units[other]}`, 60)
      return false
    })
  }

  beforeAll(async () => {
    swapTakes(lab, 1, [...mastersOf(lab), ...agentsOf(lab)])
    await untilAgentsAreRegistered()
  })

  test('the tutorial', async () => {
    await show('tutorials/dcos', 'init')
    configure(labSettings)
    await electUsualLeaders()
    await showAll('tutorials/dcos', 'check', 'backup', 'verify')
    await deleteApp(lab, '/shop/web')
    await show('tutorials/dcos', 'diff')
    await show('tutorials/dcos', 'restore', { answer: confirm })
  })

  test('a first look', async () => {
    await showAll('concepts', '--plan', 'run list')
    await show('tasks/connect', 'init')
    await showAll('tasks/check', 'status', 'quorum', 'prometheus', '--explain')
    await show('tasks/frameworks', 'list')
    await show('emergencies/broken-node', 'replicated-log')
    await show('emergencies/lost-data', 'replicated-log')
  })

  test('backups', async () => {
    await showAll('tasks/backup', 'backup', 'list', 'show')
    await showAll('tasks/verify', 'stored', '--open', '--drill-on')
    await showAll('tasks/look-inside', 'extract', 'inspect replicated-log')
    await type('dcosctl backup')
    configure(readSettingsOn('tasks/prune'))
    await showAll('tasks/prune', '--plan', 'prune')
    mkdirSync(join(desk.backups, '../offsite'))
    configure(readSettingsOn('tasks/second-store'))
    onTestFinished(() => configure({ copies: undefined }))
    await showAll('tasks/second-store', 'copy', 'list', 'verify')
  })

  test('a schedule', async () => {
    // `schedule show` looks for a daemon in its own PID namespace. This one has another /etc/cron.d, so it starts no backup.
    const cron = await cronHost(lab, 1)
    onTestFinished(() => cron.end())
    mkdirSync(join(desk.home, '.cron.d'))
    writeFileSync(join(desk.home, '.passwd'), 'root:x:0:0:root:/home/ops:/bin/sh\n')
    const besideCron = `nsenter --target=${cron.pid} --pid unshare --mount-proc`
    // The desk's user is root already, and its mounts are its own.
    const adapt = (command: string) =>
      `mount --bind .cron.d /etc/cron.d && mount --bind .passwd /etc/passwd && ${besideCron} ${command.replace(/^sudo /, '')}`
    for (const words of ['--cron', 'show', 'remove']) await show('tasks/schedule', words, { adapt })
  })

  test('a damaged backup', async () => {
    const newest = readdirSync(join(desk.backups, 'lab')).findLast(name => /^\d/.test(name)) ?? ''
    const file = join(desk.backups, 'lab', newest, 'marathon/groups.json.zst.age')
    writeFileSync(file, readFileSync(file).subarray(0, -1))
    await show('emergencies/lost-backups', 'verify', { exit: 3 })
    await show('emergencies/lost-backups', 'restore', { exit: 10 })
    await type('dcosctl backup')
    await type(`dcosctl backup remove ${newest} --reason damaged --confirm lab`)
  })

  test('apps and jobs', async () => {
    await deleteApp(lab, '/shop/web')
    await showAll('tasks/restore-apps', '--plan', '--confirm')
    await putApp(lab, '/shop/web', { cmd: 'sleep 86400' })
    await show('tasks/restore-apps', 'overwrite')
    const [job = ''] = (await jobsNow(lab)).keys()
    await deleteJob(lab, job)
    await show('tasks/restore-apps', 'metronome')

    await show('tasks/apps', 'export')
    await show('tasks/apps', 'lint', { exit: 3 })
    await type(`find apps -name '*web*' -type f -exec sed -i '/instances/s/3/4/' {} +`)
    await showAll('tasks/apps', 'diff', 'apply')
  })

  test('nodes and disks', async () => {
    // Wherever the tasks have started, this moves them all to a1.
    await type('dcosctl node drain a2 --reason test --confirm lab && dcosctl node activate a2 --confirm lab')
    await showAll('tasks/nodes', 'list', 'exec', 'restart', '--plan', 'drain', 'activate')
    await showAll('tasks/maintain', '--plan', '--confirm')
    await show('emergencies/broken-node', 'reinstall')
    await lab.fault('leftovers', 'a2')
    await showAll('tasks/disk', 'disk', '--plan', '--confirm')
    // The fault's Docker knows too few commands to pass the checks of an upgrade.
    await onNode(lab, 'a2', 'rm "$(command -v docker)"')
  })

  test('a master without ZooKeeper', async () => {
    // The standby that has waited longest leads next. On the page, that is m2.
    await onNode(lab, 'm1', 'systemctl restart dcos-marathon', 60)
    await untilHealthy()
    await onNode(lab, 'm1', 'systemctl stop dcos-exhibitor')
    // The Marathon of m3 uses that ZooKeeper. It exits, and systemd starts it again.
    await until(
      'Marathon is back',
      90,
      async () => !/Marathon on|down$/m.test((await desk.type('dcosctl status')).text.join('\n')),
      1000,
    )
    await show('emergencies/unhealthy', 'status')
    await onNode(lab, 'm1', 'systemctl start dcos-exhibitor')
    await electUsualLeaders()
    await onNode(lab, 'm1', 'echo 10.77.0.99 registry >>/etc/hosts')
    await showAll('emergencies/unhealthy', 'check', 'diff')
  })

  test('a lost control host', async () => {
    const [signer = ''] = fingerprintPattern.exec(await type('dcosctl backup show')) ?? []
    const newDesk = deskOf(lab, 'new-desk', dirname(desk.backups))
    onTestFinished(() => newDesk.close())
    copyFileSync(join(desk.home, 'age.key'), join(newDesk.home, 'age.key'))
    const adapt = (command: string) => command.replace('SHA256:…', signer)
    for (const words of ['init', 'check', 'backup'])
      await typeExample(newDesk, 'emergencies/lost-control-host', words, { adapt })
  })

  test('an upgrade that pauses', async () => {
    configure({ bootstrap: await setUpBootstrapHost(lab), upgrade: undefined })
    await show('tasks/prepare-upgrade', '--plan')
    await show('tasks/prepare-upgrade', '--confirm')
    const { patience } = labSettings
    configure({
      upgrade: { agents: { soak: '1s' } },
      patience: { ...patience, master: { ...patience.master, within: '20s' } },
    })
    onTestFinished(() => configure(labSettings))
    await showAll('tasks/prepare-upgrade', '--rehearse', '--before')

    recordOutput(recording, 0, (await show('tasks/upgrade-dcos', '--plan')).screen)
    await lab.fault('registrar-does-not-recover', 'm1')
    recordOutput(recording, 1, (await show('tasks/upgrade-dcos', '--confirm', { exit: 20 })).screen)
    await show('emergencies/paused-run', 'run show')
    await show('emergencies/paused-run', 'restart', { exit: 11 })
    await lab.fault('registrar-does-not-recover', 'm1', 'off')
    recordOutput(recording, 2, (await show('tasks/upgrade-dcos', 'resume', { exit: 26 })).screen)
    recordOutput(recording, 3, (await show('tasks/upgrade-dcos', 'resume')).screen)
    await show('tasks/upgrade-dcos', 'report')
  })
})

// A recovery needs a real etcd and CockroachDB, which would slow down all other examples.
describe('a disaster', { ...suiteOptions, ...unless(missing ?? databasesMissing()) }, () => {
  useLab({ masters: 3, agents: 1, databases: true })

  test('lost masters', async () => {
    swapTakes(lab, 1, mastersOf(lab))
    await untilDatabasesServe(lab)
    await untilAgentsAreRegistered()
    await type(commandsOf(page(`${manualFolder}/tutorials/dcos.md`).text)[0] ?? '')
    configure(labSettings)
    await untilHealthy()
    await type('dcosctl backup')
    await Promise.all(mastersOf(lab).map(master => lab.fault('power-cut', master)))
    const fingerprints: string[] = []
    for (const master of mastersOf(lab)) {
      await lab.fault('power-cut', master, 'off')
      await lab.fault('wipe', master)
      const key = await onNode(lab, master, 'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub')
      fingerprints.push(fingerprintPattern.exec(key)?.[0] ?? '')
    }
    const answer = (question: string) => (question.endsWith('fingerprint:') ? fingerprints.shift() : confirm(question))
    await show('emergencies/lost-masters', 'recover', { answer })
    await show('emergencies/lost-masters', 'check')
  })
})

describe('an ensemble', suiteOptions, () => {
  useLab({ hosts: 6 })
  const layout: LayoutOptions = {
    version: '3.8.8',
    archive: 'link',
    start: 'unit',
    settings: ['admin.enableServer=false', 'autopurge.purgeInterval=1'],
  }
  const zkCli = (command: string) => onNode(lab, 'zk1', `zkcli ${command}`, 60)
  let ensemble: Ensemble

  /** Restarts the leader until it is the one on the pages. */
  const electUsualLeader = () =>
    until('zk3 leads', 120, async () => {
      await ensemble.untilServing()
      for (const name of ['zk1', 'zk2'])
        if ((await ensemble.modeOf(name)) === 'leader') {
          await ensemble.stop([name])
          await ensemble.start([name])
          return false
        }
      return true
    })

  test('the tutorial', async () => {
    ensemble = await startEnsemble(lab, ['zk1', 'zk2', 'zk3'], layout)
    await electUsualLeader()
    const collections = ['books', 'films'].map(name => create(`/solr/collections/${name}`, `{"configName":"${name}"}`))
    await writeTo(ensemble, create('/solr'), create('/solr/collections'), ...collections)
    await show('tutorials/zookeeper', 'init')
    configure(labSettings)
    await showAll('tutorials/zookeeper', 'check', 'backup', 'verify')
    await zkCli('deleteall /solr/collections')
    await show('tutorials/zookeeper', 'diff')
    await show('tutorials/zookeeper', 'restore', { answer: confirm })
  })

  test('znodes', async () => {
    await zkCli('deleteall /solr/collections')
    await showAll('tasks/restore-znodes', '--undelete', 'age.key --plan', '--confirm')
    await zkCli('set /solr/collections/books {}')
    await showAll('tasks/look-inside', 'inspect zookeeper', '/books', '--log', 'diff')
    await showAll('tasks/restore-znodes', 'overwrite', '--into')
  })

  test('lost data', async () => {
    await show('emergencies/broken-node', 'zk1')
    await showAll('emergencies/lost-data', 'list', '--only zookeeper', '--confirm')
  })

  test('a new version', async () => {
    const { file, sha512 } = ensureArchive('3.9.7')
    copyFileSync(file, join(desk.home, basename(file)))
    writeFileSync(join(desk.home, `${basename(file)}.sha512`), `${sha512}  ${basename(file)}\n`)
    await electUsualLeader()
    await showAll('tasks/upgrade-zookeeper', '--plan', '--confirm')
    await electUsualLeader()
    await showAll('tasks/upgrade-zookeeper', 'status', 'rollback')
  })

  test('new settings', () => showAll('tasks/configure', '--plan', '--confirm'))

  test('new servers', async () => {
    await ensemble.stop()
    await startEnsemble(lab, ['zk4', 'zk5', 'zk6'], layout)
    await showAll('emergencies/lost-ensemble', 'init', 'restore')
  })
})

describe('other members', suiteOptions, () => {
  useLab({ hosts: 6 })

  test('come and go', async () => {
    const ensemble = await startEnsemble(lab, ['zk1', 'zk2', 'zk3'], { archive: 'link' })
    await type(commandsOf(page(`${manualFolder}/tutorials/zookeeper.md`).text)[0] ?? '')
    configure(labSettings)
    await type('dcosctl backup')
    await onNode(lab, 'zk2', 'systemctl stop zookeeper; rm -r /var/lib/zookeeper /opt/*zookeeper*')
    await ensemble.untilServing(['zk1', 'zk3'])
    await showAll('tasks/replace-server', '--confirm', '--plan')
    await showAll('tasks/add-remove-servers', 'add', 'remove')
  })
})

test('no example was left out', unless(missing ?? databasesMissing()), () => {
  expect(listUntypedExamples()).toEqual([])
})
