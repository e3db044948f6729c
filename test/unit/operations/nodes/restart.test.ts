// Restarting nodes: what is planned, what is refused, and what the step does with a restart that was cut off.

import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { serviceAnswersCheck } from '../../../../src/cluster/gates/service-answers.ts'
import type { StepContext } from '../../../../src/engine/ports.ts'
import { planNodeRestart } from '../../../../src/operations/nodes/plan-restart.ts'
import { restartNodeHandler } from '../../../../src/operations/nodes/restart-node-services.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { listChecks } from '../../../../src/plan/types.ts'
import { withConsent } from '../../../utils/consent.ts'
import { gateContextOf, stepContextOf } from '../../../utils/contexts.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { noteTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'

const reason = 'new certificates'
const plan = (fake = fakeContext(), ...names: readonly string[]) => planNodeRestart(fake.ctx, { names, reason })

const rollings = ({ stages }: DcosPlan) =>
  stages.flatMap(({ parts }) => parts).flatMap(part => (part.kind === 'rolling' ? [part] : []))

describe('the plan', () => {
  test('masters go one at a time and leaders last, then agents as many at once as the cluster file allows', async () => {
    const fake = fakeContext({ agents: 4, file: { upgrade: { agents: { atMost: 2 } } } })
    fake.leaders({ zookeeper: 'm2', mesos: 'm1', marathon: 'm1' })

    const [masters, agents] = rollings(await plan(fake, 'a3', 'm1', 'a1', 'm3', 'm2'))

    expect(masters).toMatchObject({ order: 'by-rank', atMost: 1 })
    expect(masters?.lanes.map(({ node }) => node)).toEqual(['m3', 'm2', 'm1'])
    expect(agents).toMatchObject({ order: 'as-listed', atMost: 2 })
    expect(agents?.lanes.map(({ node }) => node)).toEqual(['a1', 'a3'])
  })

  test('a master waits for all others, also for those that are not restarted', async () => {
    const [masters] = rollings(await plan(fakeContext(), 'm2'))
    const [first, second, , third, fourth, fifth] = masters?.lanes[0]?.parts ?? []

    expect(first).toMatchObject({ check: { type: 'others-are-well', others: ['m1', 'm3'] } })
    expect(second).toMatchObject({ check: { type: 'masters-can-lead', stopping: 'm2' } })
    expect(third).toMatchObject({ check: { type: 'masters-can-start', masters: ['m2'] } })
    expect(fourth).toMatchObject({ check: { type: 'still-healthy', node: 'm2', isRepair: true } })
    expect(fifth).toMatchObject({ id: 'masters/m2/restart', action: { type: 'restart-node', node: 'm2' } })
  })

  test('agents have to find a new leader when masters restart, so all of them are asked for between masters and at the end', async () => {
    const made = await plan(fakeContext({ agents: 3 }), 'm1', 'm2')

    const [masters] = rollings(made)
    for (const lane of masters?.lanes ?? [])
      expect(lane.parts.at(-1)).toMatchObject({ check: { type: 'agents-registered', expected: 'all-known' } })
    const compared = (of: DcosPlan) =>
      of.stages.at(-1)?.parts.flatMap(part => (part.kind === 'gate' && 'baseline' in part.check ? [part.check] : []))
    const named = (...nodes: readonly string[]) => [{ baseline: { agents: nodes.map(node => ({ node })) } }]
    expect(compared(made)).toMatchObject(named('a1', 'a2', 'a3'))
    expect(compared(await plan(fakeContext({ agents: 3 }), 'a2'))).toMatchObject(named('a2'))
  })

  test("asks whether an app would stop Marathon's launches, unless it may be a repair", async () => {
    const gate = { type: 'group-by-has-number' }

    expect(listChecks(await plan(fakeContext(), 'a1'))).toContainEqual(gate)
    expect(listChecks(await plan(fakeContext(), 'm1'))).not.toContainEqual(gate)
  })

  test('the reason stands in it', async () => {
    expect(noteTexts(await plan(fakeContext(), 'a1'))).toContain('Reason: new certificates')
  })

  test('an agent that is not active can be restarted; all others have to be active', async () => {
    const fake = fakeContext()
    fake.agent('a2').active = false

    const gates = (await plan(fake, 'a2')).stages[0]?.parts.flatMap(part => (part.kind === 'gate' ? [part.check] : []))

    expect(gates).toContainEqual({ type: 'agents-registered', expected: ['a1', 'a3'] })
  })
})

describe('is refused', () => {
  test('the only master, unless the outage is accepted', async () => {
    const fake = fakeContext({ masters: 1 })
    await expect(withConsent(plan(fake, 'm1'))).rejects.toMatchObject({ code: 'REFUSED' })

    const accept = ['single-master-outage']
    const accepted = await withConsent(plan(fake, 'm1'), { reason, accept })

    expect(accepted.accepted).toEqual([
      {
        what: 'single-master-outage',
        by: 'ann',
        reason,
        losses: [{ what: '--accept single-master-outage', count: 1 }],
      },
    ])
  })

  test('an agent that Mesos does not list', async () => {
    const fake = fakeContext()
    fake.agents.splice(1, 1)

    await expect(plan(fake, 'a2')).rejects.toThrow('a2 is not registered with Mesos')
  })

  test('a node on which a package installation was interrupted', async () => {
    const fake = fakeContext()
    fake.node('m2').swap = 'install_progress'

    await expect(plan(fake, 'm2')).rejects.toThrow('A package installation was interrupted on m2')
  })
})

describe('the step', () => {
  const action = { type: 'restart-node', node: 'm1', role: 'master' } as const
  const stepContext = (more: Partial<StepContext> = {}): StepContext =>
    stepContextOf({ run: 'r1', part: 'masters/m1/restart', token: 7, ...more })

  test('restarts the node once, and a resume sees that', async () => {
    const { ctx, node } = fakeContext()
    expect(await restartNodeHandler.probe(action, ctx, stepContext())).toBe('absent')

    expect(await restartNodeHandler.perform(action, ctx, stepContext())).toBe('the DC/OS services of m1 were restarted')

    expect(node('m1').steps.script).toContain('systemctl restart')
    expect(await restartNodeHandler.probe(action, ctx, stepContext())).toBe('in-place')
  })

  // As on real DC/OS, `systemctl restart` fails, because one unit waits for the others.
  test.each([
    ['that is switched off by a condition', 'inactive', 'no', 0],
    ['that was killed, and then switched off', 'failed', 'no', 0],
    ['that ran until its condition failed', 'active', 'no', 1],
    ['that stays down for another reason', 'inactive', 'yes', 1],
  ])('beside a unit %s, the script ends with the right code', (_, before, conditionResult, exit) => {
    const root = scratch()
    for (const unit of ['dcos-net', 'dcos-calico-bird']) writeFileSync(`${root}/${unit}.service`, '')
    const fakes = `
      sleep() { :; }
      systemctl() {
        case "$1 \${3-} \${4-}" in
          restart*) : >${root}/restarted; return 1 ;;
          'show Restart '*) echo Restart=always ;;
          'show ActiveState dcos-net.service') echo ActiveState=activating ;;
          'show ActiveState '*) [ -e ${root}/restarted ] && echo ActiveState=inactive || echo ActiveState=${before} ;;
          'show ConditionResult '*) echo ConditionResult=${conditionResult} ;;
        esac
      }`
    const script = readFileSync('src/operations/nodes/scripts/restart-all-services.sh', 'utf8')

    const { status } = spawnSync('sh', [
      '-c',
      `${fakes}\n${script.replaceAll('/etc/systemd/system/dcos.target.wants', root)}`,
    ])

    expect(status).toBe(exit)
  })

  test('is found at work by a resume, and not begun beside another one', async () => {
    const { ctx, node } = fakeContext()
    node('m1').steps.begun.set('/var/lib/dcosctl/r1/masters_2fm1_2frestart', {
      script: '',
      state: 'running',
      exit: 0,
      output: '',
    })

    expect(await restartNodeHandler.probe(action, ctx, stepContext({ run: 'r2' }))).toMatchObject({
      unclear: expect.stringContaining('No second script was started'),
    })
  })

  test('that was cut off fails, and its next try starts the services again first', async () => {
    const { ctx, node } = fakeContext()
    node('m1').steps.becomes = { exit: 1, output: 'Job for dcos-exhibitor.service failed\n' }
    await expect(restartNodeHandler.perform(action, ctx, stepContext())).rejects.toThrow(
      'Job for dcos-exhibitor.service failed',
    )

    node('m1').steps.becomes = { exit: 0, output: '' }
    const again = stepContext({ attempt: 2 })
    expect(await restartNodeHandler.probe(action, ctx, again)).toBe('absent')
    await restartNodeHandler.perform(action, ctx, again)

    expect(node('m1').steps.begun.size).toBe(2)
  })
})

test.each([
  ['closed', true],
  ['follower', false],
  ['not-serving', false],
] as const)('a ZooKeeper that is %s may be restarted alone: %s', async (zookeeper, passed) => {
  const fake = fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } } })
  fake.node('m2').zookeeper = zookeeper

  const { stages } = await planNodeRestart(fake.ctx, { names: ['m2'], service: 'zookeeper', reason })

  const first = stages[0]?.parts[0]
  if (first?.kind !== 'gate' || first.check.type !== 'service-answers') throw new Error('it must look first')
  expect(await serviceAnswersCheck(first.check, fake.ctx, gateContextOf())).toMatchObject({ passed })
})
