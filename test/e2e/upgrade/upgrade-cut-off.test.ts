// @module-tag extended
// pkgpanda dies while it replaces packages: each state that it leaves is led out of, on real hosts, by what dcosctl says.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { agentsOf, executionsOfAll, mastersOf, onNode, swapTakes, versionOn } from '../helpers/lab-cluster.ts'
import { type Operator, operatorOf, untilWell } from '../helpers/operator.ts'
import { laneOrder } from '../helpers/run-story.ts'

describe('an upgrade whose package swap is cut off', unless(labUnavailable({ s3: false })), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator
  const nodes = () => [...mastersOf(lab), ...agentsOf(lab)]

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-cut-off-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 1, s3: false })
    operator = operatorOf(lab)
    await untilWell(operator)
    swapTakes(lab, 1, nodes())
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  const diesOn = (when: string, names: readonly string[]) =>
    Promise.all(names.map(node => onNode(lab, node, `echo '${when}' >/var/lib/lab/settings/pkgpanda-dies`)))
  const othersThan = (...names: readonly string[]) => mastersOf(lab).filter(name => !names.includes(name))
  const lastMaster = async () => laneOrder(await operator.journalOf(), 'masters').at(-1) ?? ''

  /** Types what the pause suggests, and goes on. */
  async function repaired(node: string, rolling: string) {
    const part = `${rolling}/${node}/upgrade`
    const answered = await operator.dcosctl(['run', 'resolve', part, '--as', 'repair', '--reason', 'a test'])
    expect(answered.exit, answered.stderr).toBe(0)
    return operator.dcosctl(['run', 'resume'])
  }

  let first = ''
  let second = ''

  test('a master that lost its programs and units pauses the run, with the command that repairs it', async () => {
    await diesOn('archiving', mastersOf(lab))

    const paused = await operator.dcosctl(['upgrade', '--confirm', 'lab'])

    first = await lastMaster()
    expect(paused.exit, paused.stderr).toBe(22)
    expect(paused.stderr).toContain(`dcosctl run resolve masters/${first}/upgrade --as repair`)
    expect(await onNode(lab, first, 'ls -d /opt/mesosphere/bin 2>&1 || true')).toContain('No such file')
  })

  test('it is repaired and tried again although it is down; the next one dies before anything is moved', async () => {
    await diesOn('stopped', othersThan(first))

    const paused = await repaired(first, 'masters')

    second = await lastMaster()
    expect(paused.exit, paused.stderr).toBe(22)
    expect([await versionOn(lab, first), await versionOn(lab, second)]).toEqual(['2.2.1', '2.1.1'])
  })

  test('a reboot finishes that installation and starts nothing: a resume does', async () => {
    await lab.node(second).reboot()
    expect(await onNode(lab, second, 'sleep 5; systemctl is-active dcos-mesos-master || true')).toBe('inactive\n')
    await diesOn('stopped', othersThan(first, second))

    const paused = await operator.dcosctl(['run', 'resume'])

    expect(paused.exit, paused.stderr).toBe(22)
    expect(JSON.stringify(await operator.journalOf())).toContain(
      `${second} runs 2.2.1; its services were stopped, and were started`,
    )
  })

  test('without a reboot, the upgrade script runs again; an agent that died among its new packages is repaired, too', async () => {
    await diesOn('moving active', agentsOf(lab))
    const third = await lastMaster()

    const paused = await repaired(third, 'masters')
    expect(paused.exit, paused.stderr).toBe(22)
    expect(paused.stderr).toContain('agents/a1/upgrade --as repair')
    const finished = await repaired('a1', 'agents')

    expect(finished.exit, finished.stderr).toBe(0)
    expect(await Promise.all(nodes().map(node => versionOn(lab, node)))).toEqual(nodes().map(() => '2.2.1'))
    expect(await executionsOfAll(lab, nodes())).toEqual({ [first]: 1, [second]: 1, [third]: 2, a1: 1 })
  })
})
