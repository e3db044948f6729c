// @module-tag extended
// Upgrades of older releases: from before the check runner or CockroachDB, and past a broken release.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { mastersOf, onNode, swapTakes, versionOn } from '../helpers/lab-cluster.ts'
import { operatorOf, untilWell } from '../helpers/operator.ts'
import { drive, untilTold } from '../helpers/run-story.ts'

async function clusterAt(version: string, { databases = false } = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-older-'))
  const lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 1, version, s3: false, databases })
  const operator = operatorOf(lab)
  onTestFinished(async () => {
    await operator.close()
    await lab.down()
    rmSync(folder, { recursive: true, force: true })
  })
  const nodes = [...mastersOf(lab), 'a1']
  swapTakes(lab, 1, nodes)
  await untilWell(operator)
  const versions = async () => [...new Set(await Promise.all(nodes.map(node => versionOn(lab, node))))]
  return { lab, operator, versions }
}

describe('an upgrade', unless(labUnavailable({ s3: false })), () => {
  test('from 1.10 to 1.11 waits for the checks of dcos-diagnostics', async () => {
    const { lab, operator, versions } = await clusterAt('1.10.11')

    const typed = drive(operator, ['upgrade', '--confirm', 'lab'])
    await untilTold(typed, 'step-started', ({ part }) => part.endsWith('a1/upgrade'), 400)
    await lab.fault('checks-fail', 'a1')
    await untilTold(typed, 'gate-unwell', event => JSON.stringify(event).includes('components_agent'))
    await lab.fault('checks-fail', 'a1', 'off')

    expect((await typed.ended).exit, typed.output).toBe(0)
    expect(await versions()).toEqual(['1.11.12'])
    expect(await onNode(lab, 'a1', 'ls /opt/mesosphere/bin')).not.toContain('dcos-check-runner')
  })

  test(
    'from 1.12 to 1.13 brings a real CockroachDB to one master after the other',
    unless(databasesMissing()),
    async () => {
      const { lab, operator, versions } = await clusterAt('1.12.5', { databases: true })
      // After the last master, all data is copied twice.
      const limit = { within: '4m', every: '1s', steady: '0s' }
      operator.writeFile({ patience: { cluster: limit, master: limit, agent: limit } })

      const { exit, stderr } = await operator.dcosctl(['upgrade', '--confirm', 'lab'], { timeout: 800 })

      expect(exit, stderr).toBe(0)
      expect(await versions()).toEqual(['1.13.9'])
      await onNode(lab, 'm1', '/opt/mesosphere/bin/dcos-check-runner check node-poststart cockroachdb_replication')
    },
  )

  test('from 2.0.2 skips the broken 2.0.3, with Exhibitor behind TLS and without SSH forwarding', {}, async () => {
    const { lab, operator, versions } = await clusterAt('2.0.2')
    for (const master of mastersOf(lab)) await lab.fault('exhibitor-tls', master)
    for (const node of [...mastersOf(lab), 'a1']) await lab.fault('no-forwarding', node)
    await untilWell(operator)

    const { exit, stderr } = await operator.dcosctl(['upgrade', '--confirm', 'lab'], { timeout: 400 })

    expect(exit, stderr).toBe(0)
    expect(await versions()).toEqual(['2.0.4'])
  })
})
