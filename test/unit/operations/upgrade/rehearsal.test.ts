// `upgrade --rehearse` with the real runbook, engine and actions, on a fake cluster.
// @module-tag slow
import { expect, test, vi } from 'vitest'
import type { withSeparateSshConnection } from '../../../../src/cluster/context/separate-login.ts'
import { executePlan } from '../../../../src/engine/engine.ts'
import { replayRunEvents } from '../../../../src/engine/state.ts'
import { systemClock } from '../../../../src/engine/system-clock.ts'
import { planUpgrade, planUpgradeRehearsal } from '../../../../src/operations/upgrade/plan.ts'
import { reportRehearsal } from '../../../../src/operations/upgrade/rehearsal/report.ts'
import { type DcosPlan, parsePlan } from '../../../../src/plan/dcos-plan.ts'
import { actionHandlers } from '../../../../src/runs/actions.ts'
import { gateChecks } from '../../../../src/runs/gates.ts'
import { chooseNextNode } from '../../../../src/runs/rollout/choose-node.ts'
import { sha256Hex } from '../../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { FakeCluster } from '../../engine/fake-cluster.ts'
import { type Disk, Workstation } from '../../engine/workstation.ts'

vi.mock('../../../../src/cluster/context/separate-login.ts', () => ({
  withSeparateSshConnection: (async (ctx, node, work) =>
    work(await ctx.hosts.host(node))) as typeof withSeparateSshConnection,
}))

const nodes = ['m1', 'm2', 'm3', 'a1', 'a2', 'a3']

async function rehearse(change: (fake: FakeContext) => void = () => {}) {
  const fake = fakeContext({ store: createDirectoryStore(scratch()) })
  const script = 'echo "ERROR: Expecting to upgrade DC/OS from 2.1.1 to 2.2.1. Version found on node: $found"\n'
  for (const node of nodes)
    Object.assign(fake.node(node), { version: '2.1.1', script, scriptDigest: sha256Hex(script) })
  change(fake)
  const plan = parsePlan(await planUpgradeRehearsal(fake.ctx, { scriptUrl: 'http://bootstrap.example/upgrade.sh' }))
  const disk: Disk = []
  const { ports } = new Workstation(new FakeCluster([]), disk)
  await executePlan(plan, 'run-1', {
    ...ports,
    performers: actionHandlers,
    checkers: gateChecks,
    choose: chooseNextNode,
    ctx: fake.ctx,
    clock: systemClock,
  })
  const state = replayRunEvents(disk)
  if (!state) throw new Error('the run did not begin')
  return { fake, ...reportRehearsal(state, {}) }
}

test('on a healthy cluster it runs a step on every node, and removes it', async () => {
  const ran: string[] = []
  const { fake, text, error } = await rehearse(({ node }) => {
    for (const name of nodes) node(name).steps.becomes = { exit: 0, output: 'fine\n', effect: () => ran.push(name) }
  })

  expect([text, error]).toEqual(['The rehearsal found no problem on 6 nodes. Run run-1.', undefined])
  expect(ran.toSorted()).toEqual(nodes.toSorted())
  expect(nodes.map(name => fake.node(name).steps.begun.size)).toEqual([0, 0, 0, 0, 0, 0])
})

test('it ends the step that a killed rehearsal has left, and no other', async () => {
  const { fake, json } = await rehearse(({ node }) => {
    const running = { script: '', state: 'running', exit: 0, output: '' } as const
    node('a1').steps.begun.set('/var/lib/dcosctl/killed/nodes_2fa1_2frehearse', { ...running })
    node('a2').steps.begun.set('/var/lib/dcosctl/abandoned/agents_2fa2_2fupgrade', { ...running })
  })

  expect(json.problems.map(({ node }) => node)).toEqual(['a2'])
  expect(['a1', 'a2'].map(name => fake.node(name).steps.begun.size)).toEqual([0, 1])
})

test('it begins with the same checks as the upgrade', async () => {
  const { fake } = await rehearse()
  const flags = { scriptUrl: 'http://bootstrap.example/upgrade.sh' }
  const firstChecks = ({ stages }: DcosPlan) =>
    stages[0]?.parts.flatMap(part => (part.kind === 'gate' ? [part.check.type] : [])) ?? []
  // The rehearsal's own step downloads the script.
  const ofUpgrade = firstChecks(await planUpgrade(fake.ctx, flags)).filter(ask => ask !== 'script-reachable')

  expect(firstChecks(await planUpgradeRehearsal(fake.ctx, flags))).toEqual(expect.arrayContaining(ofUpgrade))
})

test('it lists the problems of the cluster and of all nodes at once, and exits with 3', async () => {
  const { text, json, error } = await rehearse(({ node }) => {
    node('m3').recovered = false
    node('m2').version = '2.0.6'
    for (const name of ['m2', 'a1', 'a3']) node(name).steps.becomes = { exit: 1, output: 'it lacks 1 of 9 packages\n' }
    node('a1').start.files['/var/lib/dcos/mesos-slave-common'] = 'MESOS_ATTRIBUTES=rack:r2'
    node('a2').steps.isDiskFull = true
  })

  expect(text).toMatchInlineSnapshot(`
    "The rehearsal found 5 problems:
      * "Mesos: registrar logs recovered" fails: m3 has not recovered its registrar
        log (registrar/log/recovered = 0)
      * m2: it runs 2.0.6, and the script upgrades from 2.1.1; it lacks 1 of 9
        packages
      * a1, a3: it lacks 1 of 9 packages
      * a1: dcos-mesos-slave on a1 would not start again: rack is r1 and would
        become r2
      * a2: starting on a2 ended with exit 1: sh: 51: printf: printf: I/O error"
  `)
  expect(json.problems.map(({ node }) => node)).toEqual([null, 'm2', 'a1', 'a1', 'a2', 'a3'])
  expect(error?.exitCode).toBe(3)
})

test('a suggestion that many problems share does not crowd out another', () => {
  const remedies = [...Array(5).fill('free some space'), 'start the clock']
  const parts = remedies.map((_, index) => ({ kind: 'gate', id: `gate-${index}`, title: 'A check' }))
  const gates = new Map(
    parts.map(({ id }, at) => [id, { is: 'unwell', verdict: { observed: 'no', suggestion: remedies[at] } }]),
  )
  const plan = { cluster: { name: 'orchard' }, notes: [], stages: [{ parts }] }

  const { error } = reportRehearsal({ run: 'run-1', plan, gates, status: { is: 'failed' } } as never, {})

  expect(error?.next.slice(0, -1)).toEqual(['free some space', 'start the clock'])
})

test.each([
  [{}, ''],
  [{ to: '2.2.1' }, ' --to 2.2.1'],
  [{ scriptUrl: 'http://bootstrap.example/upgrade.sh' }, ' --script-url http://bootstrap.example/upgrade.sh'],
  [{ scriptUrl: 'http://bootstrap.example/upgrade.sh?token=hunter2' }, ' --script-url URL'],
])('the command to rehearse again names the script as %j has', (flags, words) => {
  const plan = { cluster: { name: 'orchard' }, notes: [], stages: [] }

  const { error } = reportRehearsal({ run: 'run-1', plan, status: { is: 'failed' } } as never, flags)

  expect(error?.next.map(String)).toEqual([
    `fix these problems, then rehearse again:  dcosctl upgrade --rehearse${words}`,
  ])
})
