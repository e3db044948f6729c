// What `bin/demo --zookeeper` shows: an ensemble is upgraded and backed up under load, lost, and restored on other hosts.
import { appendFile, copyFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { archivesUnavailable, ensureArchive } from './archive/archive.ts'
import { startCounter } from './counter/counter.ts'
import { log, show } from './demo-terminal.ts'
import { type Ensemble, startEnsemble } from './ensemble/ensemble.ts'
import type { LayoutOptions } from './ensemble/layout.ts'
import type { Lab } from './lab.ts'
import { servedTree, startLoad, writeTo } from './load/load.ts'
import { asClientsSee, credentials, differences, queue, withoutEphemerals } from './load/record.ts'
import { create } from './load/writer.ts'
import { type Workstation, workstationOf } from './workstation.ts'
import { ensureRelease } from './zookeeper-releases.ts'

export const ensembleIntroduction = {
  full: `Six hosts start on this machine. Each is a container with its own systemd, sshd
and disk. Nothing is simulated.`,
  light: `Six hosts start on this machine. Each is a folder with its own sshd and sudo.
ZooKeeper is real; systemd and /proc are simulated.`,
}

const [olderRelease, release] = ['3.9.7', '3.10.0'] as const
const collection = '/solr/collections/books'

export async function tellEnsembleStory(lab: Lab): Promise<void> {
  const workstation = workstationOf(lab)
  const type = (line: string) => show(lab, workstation, line, 0)
  const layout: LayoutOptions = {
    version: availableVersion(),
    start: 'unit',
    settings: ['admin.enableServer=false', 'autopurge.purgeInterval=1'],
  }
  const canUpgrade = layout.version === release && hasArchives()

  log('ZooKeeper starts on zk1, zk2 and zk3.')
  const old = await startEnsemble(lab, ['zk1', 'zk2', 'zk3'], {
    ...layout,
    ...(canUpgrade && { version: olderRelease, archive: 'link' }),
  })
  await writeTo(old, create('/solr'), create('/solr/collections'), create(collection, '{"configName":"books"}'))
  await type('dcosctl init --zookeeper zk1 --name solr')
  await addSettings(lab, workstation)
  await type('dcosctl check')
  if (canUpgrade) await showUpgrade(old, workstation)

  log('A client writes all the time during the backup, and records every write.')
  const load = await startLoad(old, { ballast: 2, pauseMs: 50 })
  await type('dcosctl backup')
  await load.stop()
  await type('dcosctl backup verify --drill-on zk3')

  log('Somebody deletes the wrong znodes:')
  await type('ssh zk1 zkcli deleteall /solr/collections >/dev/null')
  await type('dcosctl restore latest --only path:/solr --confirm solr')
  await type(`ssh zk1 zkcli get ${collection} | grep configName`)

  log('Now all three servers are lost. An empty ensemble starts on zk4, zk5 and zk6.')
  await old.stop()
  const next = await startEnsemble(lab, ['zk4', 'zk5', 'zk6'], layout)
  await type(`mv ${basename(workstation.clusterFile)} old.yaml`)
  await type('dcosctl init --zookeeper zk4 --from ./backups')
  await type('dcosctl restore latest --only zookeeper --confirm solr@zk4')

  const wanted = asClientsSee(withoutEphemerals(await load.treeAt(await zxidOfBackup(lab, workstation))))
  const [difference] = differences(wanted, await servedTree(next))
  if (difference !== undefined) throw new Error(`The new ensemble differs from the client's record: ${difference}.`)
  log(`The client's ${wanted.size} znodes are as its record has them at the backup's zxid: data,
ACLs, versions and counters. Its queue had used ${wanted.get(queue)?.counter} numbers, and counts on:`)
  await type(`ssh zk5 zkcli create -s ${queue}/item- 2>&1 | grep Created`)
}

async function showUpgrade(ensemble: Ensemble, workstation: Workstation): Promise<void> {
  const { file, sha512 } = ensureArchive(release)
  await copyFile(file, join(workstation.cwd, basename(file)))
  log(`The servers go from ${olderRelease} to ${release}. Meanwhile a client writes in one session,
and a watcher asks every member for its state.`)
  const counter = await startCounter(ensemble)
  const line = `dcosctl upgrade --to ${release} --archive ${basename(file)} \\\n    --sha512 "$SHA512" --confirm solr`
  await show(ensemble.lab, { ...workstation, env: { ...workstation.env, SHA512: sha512 } }, line, 0)
  const { acknowledged, lost, expiredSessions, maxDown, elections, totalOutageMs, versions } = await counter.report()
  await counter.stop()
  log(`What the client and the watcher saw:
  versions now:             ${Object.values(versions).join(', ')}
  acknowledged writes:      ${acknowledged}, of which ${lost.length} are lost
  expired sessions:         ${expiredSessions}
  members down at once:     ${maxDown}
  changes of the leader:    ${elections}
  time without service:     ${(totalOutageMs / 1000).toFixed(1)} s`)
  if (lost.length > 0 || expiredSessions > 0 || maxDown > 1) throw new Error('The upgrade has harmed the client.')
}

function hasArchives(): boolean {
  const reason = archivesUnavailable(olderRelease, release)
  if (reason !== undefined) log(`The demo shows no upgrade. ${reason}`)
  return reason === undefined
}

async function zxidOfBackup(lab: Lab, { cwd, env }: Workstation): Promise<number> {
  const { stdout } = await lab.exec(['dcosctl', 'inspect', 'zookeeper', 'latest', '--json'], { cwd, env })
  return Number(JSON.parse(stdout.slice(0, stdout.indexOf('\n'))).zxid)
}

function availableVersion(): LayoutOptions['version'] {
  try {
    ensureRelease(release)
    return release
  } catch (error) {
    log(`The hosts get Debian's ZooKeeper, because ${release} can't be downloaded:\n${error}`)
    return 'debian'
  }
}

async function addSettings({ description }: Lab, { cwd, clusterFile }: Workstation): Promise<void> {
  const withoutTrials = 'upgrade: { trialStart: if-possible } # these hosts have no namespaces\n'
  const settings = `
store: { directory: ${join(cwd, 'backups')} }
encryption: none
zookeeper: { auth: { file: ${join(cwd, 'zk-auth')} } }
checks: { limits: { disk-space: 0 } } # the hosts share this machine's disk
patience: { master: { every: 1s, steady: 2s } }
${description.light ? withoutTrials : ''}`
  log(`dcosctl has found the members, their units and their folders by itself. It still
has to know where backups go, and the password for znodes with an ACL:

$ cat >> ${basename(clusterFile)}${settings.trimEnd().replaceAll('\n', '\n    ')}`)
  await appendFile(join(cwd, 'zk-auth'), credentials, { mode: 0o600 })
  await appendFile(clusterFile, settings)
}
