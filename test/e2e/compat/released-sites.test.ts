// @module-tag extended
// @module-tag rounds
// Today's dcosctl finishes what a release began on a bootstrap host, on an agent, on an ensemble and in a recovery.
import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, inject, onTestFinished, test } from 'vitest'
import { stringify } from 'yaml'
import { clusterFile, controlHost } from '../../compat/control-host.ts'
import { setUpConnect } from '../../compat/record/connect.ts'
import { createRecorder } from '../../compat/record/recorder.ts'
import { backUpWithDatabases, killRecovery } from '../../compat/record/recovery.ts'
import { setUpRollout, upgradeTo } from '../../compat/record/rollout.ts'
import { releasedDcosctl, releaseUnavailable } from '../../compat/released-dcosctl.ts'
import { oldestAndNewest, releasedSites } from '../../compat/releases.ts'
import type { Site } from '../../compat/sites.ts'
import { archivesUnavailable, ensureArchive } from '../../lab/archive/archive.ts'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { getEtcdKey, listIamUsers } from '../../lab/databases.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { type LabOptions, labUnavailable, labUp } from '../../lab/lab.ts'
import { servedTree, writeTo } from '../../lab/load/load.ts'
import { create, remove } from '../../lab/load/writer.ts'
import { imageCommit } from '../../lab/services/packages.ts'
import { newestVersion } from '../../lab/services/upgrade-script-path.ts'
import { unless } from '../../utils/needs.ts'
import { chooseOne, chooseOnly } from '../../utils/sampling.ts'
import { scratch } from '../../utils/scratch.ts'
import { genconf, installerPath, setUpBootstrapHost } from '../helpers/bootstrap-host.ts'
import { onNode, versionOn } from '../helpers/lab-cluster.ts'

/** Returns the releases that could do what is recorded on that site. */
const releasesWith = (wanted: Site) => releasedSites.filter(([, site]) => site === wanted).map(([release]) => release)
const unavailable =
  labUnavailable({ s3: false }) ??
  releasesWith('maintenance')
    .map(releaseUnavailable)
    .find(why => why !== undefined)
const needing = (reason?: string) => unless(unavailable ?? reason)
const store = { store: { directory: '/home/ops/backups' }, encryption: 'none' }
const confirm = ['--confirm', 'lab']

async function openSite(release: string, options: LabOptions) {
  const folder = scratch()
  const lab = await labUp({ ...options, plainProcesses: true, s3: false, dir: join(folder, 'lab') })
  onTestFinished(() => lab.down())
  const host = controlHost(lab, releasedDcosctl(release))
  onTestFinished(() => host.close())
  async function type(args: readonly string[], wanted = 0): Promise<string> {
    const { exit, stdout, stderr } = await host.dcosctl(args)
    expect(exit, `dcosctl ${args.join(' ')}\n${stdout}${stderr}`).toBe(wanted)
    return stdout
  }
  const recorder = createRecorder(host, folder, 'log')
  return { ...recorder, recorder, lab, type, file: join(host.home, 'dcosctl.yaml') }
}

interface Case {
  readonly title: string
  readonly hasKilledRun?: boolean
  readonly unavailable?: string | undefined
  run(release: string): Promise<void>
}

/** Tries each case with one of the releases that have the site. */
function testReleasesWith(site: Site, cases: readonly Case[]): void {
  const releases = releasesWith(site)
  const withKilledRuns = chooseOnly(releases, release => oldestAndNewest.includes(release))

  for (const each of cases)
    for (const release of each.hasKilledRun ? withKilledRuns : chooseOne(releases))
      test(`what ${release} began: ${each.title}`, needing(each.unavailable), () => each.run(release))
}

testReleasesWith('maintenance', [
  {
    title: 'a killed preparation, and a saved upgrade with its bundle',
    hasKilledRun: true,
    async run(release) {
      const { lab, host, file, type, killAt, untilHealthy } = await openSite(release, { masters: 1, agents: 1 })
      const bootstrap = await setUpBootstrapHost(lab)
      writeFileSync(file, stringify({ ...clusterFile(lab), bootstrap, ...store }), { mode: 0o600 })
      const protect = () => onNode(lab, 'm1', `chmod -R go-w ${genconf}`) // 0.4.0 leaves that to the operator
      const prepare = [
        'upgrade',
        'prepare',
        '--to',
        newestVersion,
        '--installer',
        installerPath(newestVersion),
        ...confirm,
      ]
      await untilHealthy()

      await protect()
      await killAt(/> Generate the bundle/, prepare, 'killed')
      host.install(inject('dcosctlFolder'))
      await type(['run', 'resume'])

      host.install(releasedDcosctl(release))
      await protect()
      const { scriptUrl } = JSON.parse(await type([...prepare, '--json']))
      const accept = ['--accept', 'single-master-outage', '--reason', 'a lab']
      await type(['upgrade', '--script-url', scriptUrl, ...accept, '--plan', '--out', 'plan.json'])
      host.install(inject('dcosctlFolder'))
      // The plan of 0.4.0 lacks the step that protects the served files.
      if (release === '335216ac') {
        await type(['upgrade', 'plan.json', ...confirm], 10)
        await type(['upgrade', '--script-url', scriptUrl, ...accept, ...confirm])
      } else await type(['upgrade', 'plan.json', ...confirm])

      expect(await versionOn(lab, 'a1')).toBe(newestVersion)
      const served = await onNode(lab, 'a1', `curl -fsS ${lab.description.bootstrapUrl}/dcos_install.sh`)
      expect(served).toContain(imageCommit(newestVersion))
    },
  },
  {
    title: 'a paused reinstallation',
    async run(release) {
      const { lab, host, file, type, untilHealthy } = await openSite(release, { masters: 1, agents: 2 })
      writeFileSync(file, stringify({ ...clusterFile(lab), ...store }), { mode: 0o600 })
      await untilHealthy()
      await onNode(lab, 'a1', 'mv /usr/bin/xz /root')
      await type(['node', 'reinstall', 'a1', ...confirm], 21)
      await onNode(lab, 'a1', 'mv /root/xz /usr/bin')
      host.install(inject('dcosctlFolder'))

      await type(['run', 'resume'])

      await untilHealthy()
    },
  },
  {
    title: 'a saved restore of an ensemble',
    async run(release) {
      const { lab, host, file, type } = await openSite(release, { hosts: 1 })
      const ensemble = await startEnsemble(lab, ['zk1'])
      await writeTo(ensemble, create('/load'))
      await type(['init', '--zookeeper', lab.node('zk1').address, '--name', 'lab', ...host.loginFlags])
      appendFileSync(file, stringify(store))
      await type(['backup'])
      await writeTo(ensemble, create('/load/later'))
      await type(['restore', 'latest', '--only', 'zookeeper', '--plan', '--out', 'plan.json'])
      host.install(inject('dcosctlFolder'))

      await type(['restore', 'plan.json', ...confirm])

      expect([...(await servedTree(ensemble, 'zk1')).keys()]).toEqual(['/load'])
    },
  },
])

testReleasesWith('rollout', [
  {
    title: "an ensemble's saved upgrade, a killed one, and the rollback of one that has paused",
    hasKilledRun: true,
    unavailable: archivesUnavailable('3.8.6', '3.9.5'),
    async run(release) {
      const { lab, host, recorder, type, killAt } = await openSite(release, { hosts: 3 })
      await setUpRollout(lab, recorder)
      const upgrade = upgradeTo(lab, ensureArchive('3.9.5'))
      const ask = 'exec 3<>/dev/tcp/127.0.0.1/2181; printf srvr >&3; head -n 1 <&3'
      async function finish(args: readonly string[], version: string): Promise<void> {
        host.install(inject('dcosctlFolder'))
        await type(args)
        for (const { name } of lab.description.nodes)
          expect(await onNode(lab, name, `bash -c '${ask}'`)).toContain(version)
        host.install(releasedDcosctl(release))
      }
      const rollback = ['run', 'rollback', ...confirm]

      await type([...upgrade, '--plan', '--out', 'plan.json'])
      await finish(['upgrade', 'plan.json', ...confirm], '3.9.5')
      await finish(rollback, '3.8.6')

      await killAt(/> Upgrade.*> Upgrade/s, [...upgrade, ...confirm], 'killed')
      await finish(['run', 'resume'], '3.9.5')
      await finish(rollback, '3.8.6')

      const broken = [...upgradeTo(lab, ensureArchive('3.9.5', { isBroken: true })), ...confirm]
      // Since 0.6.0, a trial finds the fault before a member does.
      const hasTrials = releasesWith('members').includes(release)
      await type(broken, hasTrials ? 20 : 21)
      if (hasTrials) await type(['run', 'resume', '--override', 'start/trial', '--reason', 'a test'], 21)
      await finish(rollback, '3.8.6')
    },
  },
  {
    title: 'a saved restore by a connection string',
    async run(release) {
      const { lab, host, type } = await openSite(release, { hosts: 1 })
      const { ensemble, init } = await setUpConnect(lab, ['zk1'])
      await type([...init, '--store', store.store.directory, '--no-encryption'])
      await type(['backup'])
      await writeTo(ensemble, remove('/load/app/settings'), remove('/load/app'))
      await type(['restore', 'latest', '--only', 'zookeeper', '--plan', '--out', 'plan.json'])
      host.install(inject('dcosctlFolder'))

      await type(['restore', 'plan.json', ...confirm])

      expect([...(await servedTree(ensemble, 'zk1')).keys()]).toContain('/load/app/settings')
    },
  },
  {
    title: 'a killed recovery',
    hasKilledRun: true,
    unavailable: databasesMissing(),
    async run(release) {
      const { lab, host, recorder, type } = await openSite(release, { masters: 1, agents: 1, databases: true })
      await backUpWithDatabases(lab, recorder)
      await killRecovery(lab, recorder)
      host.install(inject('dcosctlFolder'))

      await type(['run', 'resume'])

      expect(await getEtcdKey(lab, '/key')).toBe('old')
      expect(await listIamUsers(lab)).toContain('old-user')
    },
  },
])
