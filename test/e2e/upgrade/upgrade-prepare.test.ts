// @module-tag extended
// From the installer to the end of the upgrade: what the bootstrap host serves to new nodes at each moment.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { imageCommit } from '../../lab/services/packages.ts'
import { unless } from '../../utils/needs.ts'
import { genconf, installerPath, setUpBootstrapHost } from '../helpers/bootstrap-host.ts'
import { expectEnding } from '../helpers/ending.ts'
import { onNode, swapTakes, versionOn } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'
import { drive, untilTold } from '../helpers/run-story.ts'

describe('an upgrade whose bundle dcosctl prepares', unless(labUnavailable({ s3: false })), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator
  let oldFiles: readonly string[] = []
  let scriptUrl = ''

  const onHost = (script: string) => onNode(lab, 'm1', script)
  const served = () =>
    Promise.all(
      ['dcos_install.sh', 'bootstrap.latest', 'cluster-package-list.latest', 'cluster-package-info.json'].map(name =>
        onNode(lab, 'a1', `curl -fsS ${lab.description.bootstrapUrl}/${name}`),
      ),
    )
  const configure = (line: string) => onHost(`{ cat /root/config.yaml; echo '${line}'; } >${genconf}/config.yaml`)
  const prepare = ['upgrade', 'prepare', '--to', '2.2.1', '--installer', installerPath('2.2.1')]
  const confirm = ['--confirm', 'lab']
  const upgrade = () => ['upgrade', '--script-url', scriptUrl, '--accept', 'single-master-outage', '--reason', 'a lab']
  const folderOfAuthority = async () => (await onHost('readlink /proc/$(pidof dcos-bootstrap-ca)/cwd')).trim()

  async function prepared(): Promise<string> {
    const { exit, stdout, stderr } = await operator.dcosctl([...prepare, ...confirm, '--json'])
    expect(exit, stderr).toBe(0)
    return JSON.parse(stdout).scriptUrl
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-prepare-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 1, s3: false })
    operator = operatorOf(lab, { file: { bootstrap: await setUpBootstrapHost(lab) } })
    // A stand-in for the certificate service of DC/OS Enterprise.
    await onHost(`set -e; cd ${genconf}; cp config.yaml /root; mkdir ca bin; echo psk >ca/psk
      printf '#!/bin/bash\\nexec -a dcos-bootstrap-ca sleep infinity\\n' >bin/dcos-bootstrap-ca
      chmod +x bin/*; systemd-run $PWD/bin/dcos-bootstrap-ca`)
    await untilWell(operator)
    swapTakes(lab, 1, ['m1', 'a1'])
    oldFiles = await served()
    expect(oldFiles[0]).toContain(imageCommit('2.1.1'))
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test('the plan writes nothing on the bootstrap host', async () => {
    const files = () => onHost("find /srv /var/lib/dcosctl -printf '%p %T@\\n' 2>/dev/null | sort")
    const before = await files()

    const { exit, stdout, stderr } = await operator.dcosctl([...prepare, '--plan'])

    expect(exit, stderr).toBe(0)
    expect(stdout).toContain('Prepare the upgrade of lab from DC/OS 2.1.1 to 2.2.1')
    expect(await files()).toBe(before)
  })

  test('it names a changed ip-detect, and no other', async () => {
    const plan = async () => (await operator.dcosctl([...prepare, '--plan'])).stdout
    expect(await plan()).not.toContain('detect')

    await onHost(`echo '# edited' >>${genconf}/ip-detect`)

    expect(await plan()).toContain('genconf/ip-detect differs from')
  })

  test('a bad config.yaml is refused in the words of the installer, and the certificate service runs again', async () => {
    await configure('telemetry_enabled: maybe')

    const ended = await operator.dcosctl([...prepare, ...confirm])

    expectEnding(ended, { exit: 4, says: ['telemetry_enabled: maybe is neither true nor false'] })
    expect(await served()).toEqual(oldFiles)
    expect(await folderOfAuthority()).toBe(genconf)
  })

  test('killed while the installer runs, it can be typed again, and new nodes still get the old version', async () => {
    await configure('dns_search: lab.example')
    const isWorking = async () => (await onHost(`ls ${genconf}-bundles`)).includes('work')
    const killed = operator.start([...prepare, ...confirm])
    await until('the installer runs', 60, isWorking)
    killed.kill('SIGKILL')
    await killed.ended
    await until('the installer has ended', 90, async () => !(await isWorking()))

    scriptUrl = await prepared()

    expect(await served()).toEqual(oldFiles)
    expect(await folderOfAuthority()).toBe(genconf)
    const kept = await onHost(`cat ${genconf}/config-2.1.1-*.yaml`)
    expect(kept).toContain('master_list')
    expect(kept).not.toContain('dns_search')
    expectEnding(await operator.dcosctl(['upgrade', 'finish', ...confirm]), { exit: 10, says: ['on all masters'] })
  })

  test('they get it half way through the upgrade, too', async () => {
    await lab.fault('script-does-nothing', 'a1')
    expect((await operator.dcosctl([...upgrade(), '--plan', '--out', 'plan.json'])).exit).toBe(0)

    const { stderr } = await operator.dcosctl(['upgrade', 'plan.json', ...confirm], { timeout: 240 })

    expect(stderr).toContain('is paused')
    expect([await versionOn(lab, 'm1'), await versionOn(lab, 'a1')]).toEqual(['2.2.1', '2.1.1'])
    expect(await served()).toEqual(oldFiles)
  })

  test('the last step exchanges all four files, also if dcosctl is killed in it', async () => {
    await lab.fault('script-does-nothing', 'a1', 'off')
    const killed = drive(operator, ['run', 'resume'])
    await untilTold(killed, 'step-started', ({ part }) => part === 'after/serve-bundle')
    killed.kill('SIGKILL')
    await killed.ended

    const { exit, stderr } = await operator.dcosctl(['run', 'resume'])

    expect(exit, stderr).toBe(0)
    const files = await served()
    expect(files[0]).toContain(imageCommit('2.2.1'))
    expect(files.filter(file => oldFiles.includes(file))).toEqual([])
  })

  test('`upgrade finish` serves what the masters run beside a paused run, here of a new configuration', async () => {
    await configure('dns_search: other.example')
    scriptUrl = await prepared()
    await lab.fault('script-does-nothing', 'a1')
    const paused = await operator.dcosctl([...upgrade(), ...confirm], { timeout: 240 })
    expect(paused.stderr).toContain('is paused')
    expect(paused.stderr).toContain('Masters done: m1')
    const config = (await onHost('basename $(readlink /opt/mesosphere/active/dcos-config)')).trim()
    expect((await served())[3]).not.toContain(config)

    const { exit, stderr } = await operator.dcosctl(['upgrade', 'finish', ...confirm])

    expect(exit, stderr).toBe(0)
    expect((await served())[3]).toContain(config)
    await lab.fault('script-does-nothing', 'a1', 'off')
    expect((await operator.dcosctl(['run', 'resume'])).exit).toBe(0)
  })
})
