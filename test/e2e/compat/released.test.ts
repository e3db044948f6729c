// @module-tag extended
// @module-tag rounds
// A released dcosctl begins, and is killed; today's is installed over it and finishes. Its saved plans run.
// Each test has a new control host. They share the cluster until it is upgraded.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, inject, onTestFinished, test } from 'vitest'
import { stringify } from 'yaml'
import { type ControlHost, clusterFile, controlHost } from '../../compat/control-host.ts'
import { releasedDcosctl, releaseUnavailable } from '../../compat/released-dcosctl.ts'
import { hasUnsignedBackups, oldestAndNewest, releases } from '../../compat/releases.ts'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { untilComplete } from '../../lab/workstation.ts'
import { unless } from '../../utils/needs.ts'
import { chooseOne, chooseOnly } from '../../utils/sampling.ts'
import { swapTakes, versionOn } from '../helpers/lab-cluster.ts'

const everyNight = '0 2 * * *'

const unavailable = labUnavailable({ s3: false }) ?? releases.map(releaseUnavailable).find(why => why !== undefined)

const withKilledRuns = chooseOnly(releases, release => oldestAndNewest.includes(release))
const withSavedPlans = chooseOne(releases)

describe.each([...new Set([...withKilledRuns, ...withSavedPlans])])('what %s began', unless(unavailable), release => {
  let lab: Lab
  let host: ControlHost
  const dir = mkdtempSync(join(tmpdir(), 'dcosctl-released-'))

  beforeAll(async () => {
    // Earlier releases can't back up a ZooKeeper that has written no snapshot yet.
    process.env.LAB_SNAP_COUNT = '20'
    lab = await labUp({ dir, agents: 1, s3: false, plainProcesses: true })
  })
  afterAll(async () => {
    delete process.env.LAB_SNAP_COUNT
    await lab?.down()
    rmSync(dir, { recursive: true, force: true })
  })
  beforeEach(async () => {
    if ((await versionOn(lab, 'm1')) !== lab.description.version) await lab.reset()
    swapTakes(lab, 1, ['m1', 'm2', 'm3', 'a1'])
    // Earlier releases refuse nodes with the role files of the cloud templates.
    for (const { name } of lab.description.nodes) await lab.node(name).exec('rm -f /etc/mesosphere/roles/a*')
    host = controlHost(lab, releasedDcosctl(release))
    onTestFinished(() => host.close())
    const file = { ...clusterFile(lab), store: { directory: '/home/ops' }, encryption: 'none' }
    writeFileSync(join(host.home, 'dcosctl.yaml'), stringify(file), { mode: 0o600 })
    await untilComplete(lab)
    await healthy()
  })

  const healthy = () =>
    until('the cluster is healthy', 120, async () => (await host.dcosctl(['check'])).exit === 0, 500)
  const schedule = () => host.dcosctl(['backup', 'schedule', '--cron', everyNight, '--confirm', 'lab'])
  const backup = () => readdirSync(join(host.home, 'lab')).findLast(name => name.startsWith('20')) ?? ''

  async function signOldBackups(): Promise<void> {
    if (!hasUnsignedBackups(release)) return
    expect(await host.dcosctl(['backup', 'sign', '--all', '--reason', 'ours', '--confirm', 'lab'])).toMatchObject({
      exit: 0,
    })
  }

  /** Kills it, and all that it started here, as soon as it has printed this. */
  async function killedAt(mark: RegExp, args: readonly string[]): Promise<void> {
    const child = host.start(args)
    const { promise: ended, resolve } = Promise.withResolvers<void>()
    child.once('close', () => resolve())
    let output = ''
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', chunk => {
        output += chunk
        if (mark.test(output) && child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGKILL')
      })
    await ended
    expect(output).toMatch(mark)
  }

  async function finishRestore(mark: RegExp): Promise<void> {
    await host.dcosctl(['backup'])
    await killedAt(mark, ['restore', backup(), '--only', 'zookeeper', '--confirm', 'lab'])
    host.install(inject('dcosctlFolder'))

    expect(await host.dcosctl(['run', 'resume'])).toMatchObject({ exit: 0 })
    await healthy()
  }

  const cases = {
    async 'a backup is cleared away, and the next one is taken'() {
      await killedAt(/backup .*> /, ['backup', '--progress', 'plain'])
      host.install(inject('dcosctlFolder'))

      expect(await host.dcosctl(['backup'])).toMatchObject({ exit: 0 })
    },

    'a restore of ZooKeeper is finished, killed while ZooKeeper stops': () => finishRestore(/swap .*> Stop/),
    'a restore of ZooKeeper is finished, killed while the data is switched': () =>
      finishRestore(/swap .*> (Swap|Switch|Put)/),

    async 'saved plans are run'() {
      await host.dcosctl(['backup'])
      const taken = backup()
      const deleteApp = () => lab.node('m1').exec('curl -fsS -X DELETE http://10.77.0.11:8080/v2/apps/shop/queue')
      await deleteApp()
      await healthy()
      const plans = ['marathon', 'metronome', 'path:/metronome', 'path:/marathon', 'replicated-log', 'zookeeper']
      for (const [at, only] of plans.entries())
        await host.dcosctl(['restore', taken, '--only', only, '--plan', '--out', `restore-${at}.json`])
      await host.dcosctl(['upgrade', '--plan', '--out', 'upgrade.json'])
      host.install(inject('dcosctlFolder'))
      await signOldBackups()

      for (const at of plans.keys()) {
        const ended = await host.dcosctl(['restore', `restore-${at}.json`, '--confirm', 'lab'])
        // That plan does not say that Marathon stops.
        expect({ only: plans[at], ...ended }).toMatchObject({ exit: plans[at] === 'path:/marathon' ? 10 : 0 })
        await healthy()
        // As when the plans were saved. Since 0.8.0, a plan is refused if it would now end a newer instance too.
        await deleteApp()
        await healthy()
      }
      expect(await host.dcosctl(['upgrade', 'upgrade.json', '--confirm', 'lab'])).toMatchObject({ exit: 0 })
    },

    async 'an upgrade is finished'() {
      await schedule()
      await killedAt(/masters .*\+ .*\n/, ['upgrade', '--confirm', 'lab'])
      host.install(inject('dcosctlFolder'))

      await signOldBackups()
      expect(await host.dcosctl(['run', 'list'])).toMatchObject({ exit: 0 })
      expect(await host.dcosctl(['restore', backup(), '--only', 'marathon', '--confirm', 'lab'])).toMatchObject({
        exit: 11,
      })
      expect(await host.dcosctl(['check', 'one-version'])).toMatchObject({ exit: 3 })
      expect(await host.dcosctl(['run', 'resume'])).toMatchObject({ exit: 0 })
      expect((await host.dcosctl(['check', 'one-version'])).stdout).toContain('2.2.1')
    },
  }

  for (const [title, run] of Object.entries(cases)) {
    const chosenReleases = run === cases['saved plans are run'] ? withSavedPlans : withKilledRuns
    if (chosenReleases.includes(release)) test(title, run)
  }
})
