// @module-tag extended
// Standbys whose copy of the registry is outdated or has holes, though they vote and Mesos calls them recovered: what a backup takes then.
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasObjectKind, parseManifest } from '../../../src/store/manifest.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { bestMesos, realMesosMissing } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { mastersOf, onNode } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const logs = '/var/lib/dcos/mesos/master/replicated_log'

describe(`a backup of the registry of ${bestMesos()} Mesos`, unless(labUnavailable({ s3: false })), () => {
  let root = ''
  let lab: Lab
  let operator: Operator
  /** The master whose log a backup reads first. */
  let first = ''
  let leader = ''

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'dcosctl-registry-'))
    mkdirSync(join(root, 'store'))
    lab = await labUp({ dir: join(root, 'lab'), masters: 3, agents: 1, s3: false, mesos: bestMesos() })
    operator = operatorOf(lab, { file: { store: { directory: join(root, 'store') } } })
    await untilWell(operator)
    const { stdout } = await operator.dcosctl(['check', 'one-mesos-leader'])
    leader = mastersOf(lab).find(master => stdout.includes(`${master} leads`)) ?? ''
    first = (await taken()).from
    expect(first).not.toBe(leader)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(root, { recursive: true, force: true })
  })

  async function taken() {
    const { exit, stderr } = await operator.dcosctl(['backup'])
    expect(exit, stderr).toBe(0)
    const folder = join(root, 'store', lab.description.clusterName, operator.runs().at(-1) ?? '')
    const { objects } = parseManifest(readFileSync(join(folder, 'manifest.json')))
    const object = objects.find(each => hasObjectKind(each, 'replicated-logs'))
    if (!object) throw new Error('there are no replicated logs in the backup')
    return { ...object.content, stderr }
  }

  /** Changes the registry, and nothing else. */
  const schedule = (hours: number) => {
    const { address } = lab.node('a1')
    const window = {
      machine_ids: [{ hostname: address, ip: address }],
      unavailability: { start: { nanoseconds: Date.now() * 1e6 }, duration: { nanoseconds: hours * 3600e9 } },
    }
    const body = JSON.stringify({ windows: [window] })
    const url = `http://${lab.node(leader).address}:5050/maintenance/schedule`
    return onNode(lab, leader, `curl -fsS -X POST -H 'content-type: application/json' -d '${body}' ${url}`)
  }
  const mesosOn = (master: string, deed: 'stop' | 'start') => onNode(lab, master, `systemctl ${deed} dcos-mesos-master`)

  test('passes over a standby that was down during a change', async () => {
    await mesosOn(first, 'stop')
    await schedule(1)
    await mesosOn(first, 'start')
    await untilWell(operator)

    const { from, behind, stderr } = await taken()

    expect(from).not.toBe(first)
    expect({ behind, stderr }).toEqual({ behind: [], stderr: '' })
    const restore = await operator.dcosctl(['restore', 'latest', '--only', 'replicated-log', '--plan'])
    expect(restore.stdout).not.toContain('Lost by this restore')
  })

  test('passes over a standby whose log has a hole, and says how to repair it', async () => {
    await mesosOn(first, 'stop')
    await onNode(lab, first, `/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/lose-registry.ts ${logs}`)
    await onNode(lab, first, `chown -R --reference=${logs} ${logs}`)
    await mesosOn(first, 'start')
    await untilWell(operator)

    const { from, behind, stderr } = await taken()

    expect(from).not.toBe(first)
    expect(behind).toEqual([])
    const repair = `dcosctl restore --only replicated-log --node ${first}`
    expect(stderr).toContain(repair)
    const shown = await operator.dcosctl(['backup', 'show'])
    expect(shown.stdout).not.toMatch(/can't be restored|are older than|may be outdated/)
    expect(shown.stdout).toContain(repair)
  })

  test('reads that log again once it is repaired', async () => {
    const repair = ['restore', '--only', 'replicated-log', '--node', first, '--confirm', 'lab']
    const { exit, stderr } = await operator.dcosctl(repair)
    expect(exit, stderr).toBe(0)
    await untilWell(operator)

    expect(await taken()).toMatchObject({ from: first, behind: [], stderr: '' })
  })

  test('restores the weight and the quota that a standby missed', unless(realMesosMissing()), async () => {
    const mesos = (path: string, options = '') =>
      onNode(lab, leader, `curl -fsSL ${options} http://${lab.node(leader).address}:5050${path}`)
    const setWeight = (weight: number) => mesos('/weights', `-X PUT -d '[{"role":"shop","weight":${weight}}]'`)
    const quota = { role: 'shop', guarantee: [{ name: 'cpus', type: 'SCALAR', scalar: { value: 1 } }] }
    await setWeight(4)
    await mesosOn(first, 'stop')
    await setWeight(5)
    await mesos('/quota', `-d '${JSON.stringify(quota)}'`)
    await mesosOn(first, 'start')
    await untilWell(operator)
    expect((await taken()).from).not.toBe(first)
    await setWeight(6)
    await mesos('/quota/shop', '-X DELETE')

    const restored = await operator.dcosctl(['restore', 'latest', '--only', 'replicated-log', '--confirm', 'lab'])

    expect(restored.exit, restored.stderr).toBe(0)
    expect(JSON.parse(await mesos('/weights'))).toEqual([{ role: 'shop', weight: 5 }])
    expect(JSON.parse(await mesos('/quota'))).toMatchObject({ infos: [quota] })
  })
})
