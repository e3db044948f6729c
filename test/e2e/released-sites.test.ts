// @module-tag extended
// Today's dcosctl finishes what a release began on a bootstrap host, on an agent and on an ensemble.
import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, inject, onTestFinished, test } from 'vitest'
import { stringify } from 'yaml'
import { clusterFile, controlHost } from '../compat/control-host.ts'
import { createRecorder, loginFlags } from '../compat/record/recorder.ts'
import { releasedDcosctl, releaseUnavailable } from '../compat/released-dcosctl.ts'
import { releasedSites } from '../compat/releases.ts'
import { startEnsemble } from '../lab/ensemble/ensemble.ts'
import { type LabOptions, labUnavailable, labUp } from '../lab/lab.ts'
import { servedTree, writeTo } from '../lab/load/load.ts'
import { create } from '../lab/load/writer.ts'
import { imageCommit } from '../lab/services/packages.ts'
import { newestVersion } from '../lab/services/upgrade-script-path.ts'
import { unless } from '../utils/needs.ts'
import { scratch } from '../utils/scratch.ts'
import { genconf, installerPath, setUpBootstrapHost } from './bootstrap-host.ts'
import { onNode, versionOn } from './lab-cluster.ts'

const releases = releasedSites.filter(([, site]) => site === 'maintenance').map(([release]) => release)
const unavailable = labUnavailable({ s3: false }) ?? releases.map(releaseUnavailable).find(why => why !== undefined)
const store = { store: { directory: '/home/ops/backups' }, encryption: 'none' }
const confirm = ['--confirm', 'lab']

async function openSite(release: string, options: LabOptions) {
  const folder = scratch()
  const lab = await labUp({ ...options, s3: false, dir: join(folder, 'lab') })
  onTestFinished(() => lab.down())
  const host = controlHost(lab, releasedDcosctl(release))
  onTestFinished(() => host.close())
  async function type(args: readonly string[], wanted = 0): Promise<string> {
    const { exit, stdout, stderr } = await host.dcosctl(args)
    expect(exit, `dcosctl ${args.join(' ')}\n${stdout}${stderr}`).toBe(wanted)
    return stdout
  }
  return { ...createRecorder(host, folder, 'log'), lab, type, file: join(host.home, 'dcosctl.yaml') }
}

describe.each(releases)('what %s began', { timeout: 1_200_000, ...unless(unavailable) }, release => {
  test('a killed preparation, and a saved upgrade with its bundle', async () => {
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
    await type(['upgrade', 'plan.json', ...confirm])

    expect(await versionOn(lab, 'a1')).toBe(newestVersion)
    const served = await onNode(lab, 'a1', `curl -fsS ${lab.description.bootstrapUrl}/dcos_install.sh`)
    expect(served).toContain(imageCommit(newestVersion))
  })

  test('a paused reinstallation', async () => {
    const { lab, host, file, type, untilHealthy } = await openSite(release, { masters: 1, agents: 2 })
    writeFileSync(file, stringify({ ...clusterFile(lab), ...store }), { mode: 0o600 })
    await untilHealthy()
    await onNode(lab, 'a1', 'mv /usr/bin/xz /root')
    await type(['node', 'reinstall', 'a1', ...confirm], 21)
    await onNode(lab, 'a1', 'mv /root/xz /usr/bin')
    host.install(inject('dcosctlFolder'))

    await type(['run', 'resume'])

    await untilHealthy()
  })

  test('a saved restore of an ensemble', async () => {
    const { lab, host, file, type } = await openSite(release, { hosts: 1 })
    const ensemble = await startEnsemble(lab, ['zk1'])
    await writeTo(ensemble, create('/load'))
    await type(['init', '--zookeeper', lab.node('zk1').address, '--name', 'lab', ...loginFlags])
    appendFileSync(file, stringify(store))
    await type(['backup'])
    await writeTo(ensemble, create('/load/later'))
    await type(['restore', 'latest', '--only', 'zookeeper', '--plan', '--out', 'plan.json'])
    host.install(inject('dcosctlFolder'))

    await type(['restore', 'plan.json', ...confirm])

    expect([...(await servedTree(ensemble, 'zk1')).keys()]).toEqual(['/load'])
  })
})
