// What stands between a volume and a scheduler that does not know it: refusals, gates, `node activate` and `check`.

import { join } from 'node:path'
import { beforeEach, describe, expect, test, vi } from 'vitest'
import { resumablePlanFields } from '../../../../../runbooks/common.ts'
import { getSuggestedArgs } from '../../../../../src/base/text/suggestion.ts'
import { readLiveSchedulerZnodes, walkSchedulerZnodes } from '../../../../../src/cluster/discovery/mesos/volumes.ts'
import { createJournal } from '../../../../../src/engine/journal-file.ts'
import { getRunsFolder } from '../../../../../src/engine/runs.ts'
import { systemClock } from '../../../../../src/engine/system-clock.ts'
import { appCauseRules } from '../../../../../src/health/causes/apps.ts'
import { createHealthCheckDataSource } from '../../../../../src/health/checklist/health-check-data.ts'
import { volumesKnownHealthCheck } from '../../../../../src/health/checks/volumes.ts'
import { findVolumeProblems } from '../../../../../src/health/volumes.ts'
import { deactivateAgentHandler } from '../../../../../src/operations/nodes/drain-agent.ts'
import { planNodeActivate } from '../../../../../src/operations/nodes/plan-drain.ts'
import {
  addRisksOfKeeping,
  completeRecoveryAdvice,
} from '../../../../../src/operations/restore/volumes/complete-advice.ts'
import { addVolumeNotes, decideVolumes } from '../../../../../src/operations/restore/volumes/decide.ts'
import { assessVolumes } from '../../../../../src/operations/restore/volumes/survey.ts'
import { stage, step } from '../../../../../src/plan/builders.ts'
import { applyConsent, listMissingAcceptances, listWaysOn } from '../../../../../src/plan/consent.ts'
import type { DcosPlan } from '../../../../../src/plan/dcos-plan.ts'
import { riskNote } from '../../../../../src/plan/risks.ts'
import { getNameOfBackupBeforeRestore } from '../../../../../src/store/manifest.ts'
import { accepting } from '../../../../utils/consent.ts'
import { type FakeContext, fakeContext } from '../../../../utils/fake-world.ts'
import { firstList, noteTexts, reportTexts } from '../../../../utils/plan-notes.ts'
import { scratch } from '../../../../utils/scratch.ts'
import { verdictOf } from '../../../cluster/gates/verdict.ts'
import { contextOf } from '../restore-backup.ts'
import {
  defined,
  giveRecordedVolumes,
  holderOf,
  readZnodes,
  recordedTree,
  sdkTree,
  sdkVolume,
  type Tree,
  without,
} from './recorded.ts'

vi.mock('../../../../../src/cluster/discovery/mesos/volumes.ts', { spy: true })

beforeEach(() => {
  vi.stubEnv('XDG_STATE_HOME', scratch())
  return () => void vi.unstubAllEnvs()
})

/** ZooKeeper has `live`. The volume of the suspended /data/paused is on `holder`. */
function cluster(live: Tree = recordedTree) {
  const fake = fakeContext()
  giveRecordedVolumes(fake)
  vi.mocked(readLiveSchedulerZnodes).mockResolvedValue(readZnodes(live))
  vi.mocked(walkSchedulerZnodes).mockResolvedValue(readZnodes(live))
  const holder = holderOf(fake)
  fake.node(holder.name).flags = { work_dir: '/srv/mesos' }
  return { fake, holder, other: defined(fake.agents.find(agent => agent !== holder)) }
}

test("a restore of one SDK service reads the others' znodes only if a volume is at risk", async () => {
  const service = { name: 'db', role: 'db-role', frameworkId: 'F', isLabelled: true }
  const original = sdkTree(service, { 'node-0': { volume: 'first' }, 'node-1': { volume: 'second' } })
  const { fake, holder } = cluster()
  holder.reserved = [sdkVolume(service, 'first'), sdkVolume(service, 'second')]
  const other = sdkTree({ ...service, name: 'other', frameworkId: 'G' }, {})
  const assess = async (name: string, tasks: Parameters<typeof sdkTree>[1]) => {
    const read = new Set<string>()
    vi.mocked(readLiveSchedulerZnodes).mockImplementation(async (_ctx, _roots, mayLeaveOut) => {
      const znodes = readZnodes({ ...original, ...other }).filter(({ path }) => !mayLeaveOut?.(path))
      for (const { root } of znodes) read.add(root)
      return znodes
    })
    const znodes = readZnodes(sdkTree({ ...service, name }, tasks))
    const { destroyed } = await assessVolumes(fake.ctx, { znodes, path: `/dcos-service-${name}`, how: 'mirror' })
    return [destroyed.map(({ id }) => id), read.has('/dcos-service-other')]
  }
  const first = { 'node-0': { volume: 'first' } }

  expect(await assess('db', { ...first, 'node-1': { volume: 'second' } })).toEqual([[], false])
  expect(await assess('db', first)).toEqual([['volume-second'], true])
  // The original still knows the volume that a copy lacks.
  expect(await assess('copy', first)).toEqual([[], true])
})

const older = without('data_paused.instance')
const accepted = ['lose-volumes']
async function decide(
  { ctx }: FakeContext,
  choice: { keeps?: boolean; accepted?: string[]; isOnlyShown?: boolean } = {},
  backup = older,
) {
  const atRisk = await assessVolumes(ctx, { znodes: readZnodes(backup), path: '/', how: 'mirror' }, [])
  const flags = { accept: choice.accepted, reason: 'a test', plan: choice.isOnlyShown }
  return applyConsent({ ...decideVolumes(atRisk, choice.keeps), accepted: [] }, flags, 'ann')
}
const refusalOf = (pending: Promise<unknown>) =>
  pending.then(
    () => 'no refusal',
    error => `${error.code} ${error.message}\n${error.next?.join('\n')}`,
  )
const textOf = ({ notes }: Awaited<ReturnType<typeof decide>>) =>
  notes.map(({ topic, text }) => `${topic}: ${text}`).join('\n')
const loseLeader = (fake: FakeContext) => {
  for (const name of fake.masters) fake.node(name).mesos = 'standby'
}

describe('a restore that lacks a volume', () => {
  test('is refused with its service, agent and folder, and with both choices', async () => {
    const { fake, holder } = cluster()

    expect(await refusalOf(decide(fake))).toMatch(
      new RegExp(
        `^REFUSED.*\n- /data/paused on ${holder.name}: /srv/mesos/volumes/roles/data/data_paused#data#.*\n.*--keep-volumes\n.*--accept lose-volumes`,
      ),
    )
    expect(await decide(fake, {}, recordedTree)).toMatchObject({ notes: [], deactivate: [], accepted: [] })
  })

  test('is shown without a choice, as a plan that can not start', async () => {
    const { fake } = cluster()

    const shown = await decide(fake, { isOnlyShown: true })

    expect(firstList(shown)).toMatchObject({ topic: 'loss', items: [expect.stringContaining('/data/paused')] })
    expect(listMissingAcceptances(shown)).toEqual(['lose-volumes'])
  })

  test('goes on with an acceptance, which covers only that volume', async () => {
    const { fake } = cluster()

    const decision = await decide(fake, { accepted })

    expect(textOf(decision)).toContain('way-back: Destroyed volumes will not return')
    expect(decision.accepted).toMatchObject([{ losses: [{ items: [expect.stringContaining('data_paused#')] }] }])
    expect(await verdictOf(fake, defined(decision.check))).toMatchObject({ passed: true })
    expect(await verdictOf(fake, { ...defined(decision.check), accepted: [] })).toMatchObject({
      passed: false,
      waiting: 'final',
      observed: expect.stringContaining('/data/paused'),
    })
  })

  test('keeps it by deactivating its agent, and says what that costs', async () => {
    const { fake, holder } = cluster()

    const decision = await decide(fake, { keeps: true })

    expect(decision).toMatchObject({ deactivate: [{ node: holder.name, id: holder.id }], accepted: [] })
    expect(textOf(decision)).toContain(
      `stop: While deactivated, ${holder.name} can start no task. These have a volume there`,
    )
    expect(await verdictOf(fake, defined(decision.check))).toMatchObject({ passed: false })
    holder.deactivated = true
    const again = { ...fake, ctx: { ...fake.ctx, cache: new Map() } }
    expect(await verdictOf(again, defined(decision.check))).toMatchObject({ passed: true })
    // No rollback may activate what the operator has deactivated.
    expect(await decide(again, { keeps: true })).toMatchObject({ deactivate: [], keptOn: [holder.id] })
  })

  test('says so if no agent stays active', async () => {
    const { fake, holder } = cluster()
    for (const agent of fake.agents) agent.deactivated = agent !== holder

    expect(textOf(await decide(fake, { keeps: true }))).toContain('NO OTHER AGENT is active')
  })

  test("can't keep it before DC/OS 2.0, and says how to copy it", async () => {
    const { fake } = cluster()
    fake.node('m1').mesosVersion = '1.8.2'

    expect(await refusalOf(decide(fake, { keeps: true }))).toMatch(
      /\/data\/paused.*before DC\/OS 2\.0.*exec a\d --sudo -- cp -a '\/\S+data_paused#/s,
    )
  })

  test('offers --keep-volumes with every acceptance that it needs, and none that is given', async () => {
    const { ctx } = cluster().fake
    const atRisk = await assessVolumes(ctx, { znodes: readZnodes(older), path: '/', how: 'mirror' }, [])
    const { notes } = addRisksOfKeeping(decideVolumes(atRisk), [
      'app-outage:/a',
      'app-outage:/given',
      'end-newer-tasks',
    ])
    const plan = { notes: [...notes, riskNote({ name: 'end-newer-tasks', description: '', extent: 1 })], accepted: [] }

    const shown = applyConsent(plan, { plan: true, accept: ['app-outage:/given'] }, 'ann')

    expect(getSuggestedArgs(listWaysOn(shown)[0]).join(' ')).toBe(
      "--keep-volumes --accept end-newer-tasks --accept app-outage:/a --reason '…'",
    )
  })

  test("can't keep the volumes of an agent that is away before DC/OS 2.0 either", async () => {
    const { fake } = cluster()
    fake.node('m1').mesosVersion = '1.8.2'
    fake.lost.push({ id: 'old-S7', since: '2026-11-01T00:00:00.000Z' })
    fake.unreachableAgents = 1

    const refusal = await refusalOf(decide(fake, { keeps: true }, recordedTree))

    expect(refusal).toMatch(/The loss on old-S7 is unknown.*before DC\/OS 2\.0/s)
    expect(refusal).not.toContain('add:  --keep-volumes')
  })

  test('finds it without a Mesos leader, and leads to a recovery to keep it', async () => {
    const { fake } = cluster()
    loseLeader(fake)

    expect(await refusalOf(decide(fake, { keeps: true }))).toMatch(
      /\/data\/paused.*dcosctl recover BACKUP --keep-volumes/s,
    )
    const shown = (await decide(fake, { isOnlyShown: true })) as unknown as DcosPlan
    const advised = completeRecoveryAdvice(shown, { backup: 'the-backup', identity: '/age.key' })
    expect(listWaysOn(advised).join()).toContain('dcosctl recover the-backup --age-identity /age.key --keep-volumes')
  })
})

describe('an agent that does not answer', () => {
  test('makes the loss unknown, unless nothing has a volume', async () => {
    const { fake, other } = cluster()
    loseLeader(fake)
    fake.node(other.name).reachable = false

    expect(await refusalOf(decide(fake, {}, recordedTree))).toMatch(
      new RegExp(`The loss on ${other.name}.* is unknown`),
    )
    expect(await decide(fake, { accepted }, recordedTree)).toMatchObject({
      check: undefined,
      accepted: [{ losses: [{ isUnknown: true }] }],
    })
    for (const agent of fake.agents) agent.reserved = []
    expect(noteTexts(await decide(fake, {}, without('.instance-')))).toEqual([])
  })

  test('fails the gate, until it is deactivated too', async () => {
    const { fake } = cluster()
    fake.lost.push({ id: 'old-S7', since: '2026-11-01T00:00:00.000Z' })
    fake.unreachableAgents = 1

    const { check, deactivate } = await decide(fake, { keeps: true }, recordedTree)

    expect(deactivate).toEqual([{ node: 'old-S7', id: 'old-S7' }])
    expect(await verdictOf(fake, defined(check))).toMatchObject({ passed: false, unknown: true })
    const action = { type: 'deactivate-agent', node: 'old-S7', id: 'old-S7', keepsVolumes: true } as const
    expect(await deactivateAgentHandler.probe(action, fake.ctx, contextOf())).toBe('absent')
    await deactivateAgentHandler.perform(action, fake.ctx, contextOf())
    expect(await verdictOf(fake, defined(check))).toMatchObject({ passed: true })
  })
})

describe('a kept volume', () => {
  const keeping = (live = older) => {
    const found = cluster(live)
    for (const agent of found.fake.agents) agent.deactivated = true
    return found
  }
  const say = async ({ ctx }: FakeContext) =>
    (await findVolumeProblems(ctx)).causes.map(({ message, next }) => [message, ...next].join('\n')).join('\n')

  test('keeps its agent from being activated without an acceptance, and no other agent', async () => {
    const { fake, holder, other } = keeping()

    expect(await refusalOf(accepting(planNodeActivate(fake.ctx, [holder.name])))).toMatch(
      /\/data\/paused on.*--accept lose-volumes/s,
    )
    expect(await refusalOf(accepting(planNodeActivate(fake.ctx, [other.name])))).toBe('no refusal')
    const plan = await accepting(planNodeActivate(fake.ctx, [holder.name]), 'lose-volumes')
    expect(reportTexts(plan).join()).toContain('/data/paused')
  })

  test('that its scheduler knows again makes `status` advise the activation', async () => {
    const { fake, holder } = keeping(recordedTree)
    const apps = { value: { unhealthy: ['/data/paused'] } }
    const evidence = { apps, backup: { error: 'none' }, volumes: await findVolumeProblems(fake.ctx) }

    const [cause] = appCauseRules.find(({ id }) => id === 'apps-unhealthy').find(evidence)

    expect(String(cause.next[0])).toContain(`dcosctl node activate ${holder.name}`)
  })

  test('is named by `status` and `check`, with what to do', async () => {
    const { fake, holder } = keeping()

    expect(await say(fake)).toMatch(
      new RegExp(
        `/data/paused on ${holder.name}, after a restore or a deletion\\. It destroys them as soon as you activate(?!.*run rollback).*restore BACKUP --only service:/data/paused`,
        's',
      ),
    )
    expect(await say(cluster(older).fake)).toMatch(/when it next starts something in their role.*node drain/s)
  })

  test('gets its command from the run that has kept it, with the backup from before that run', async () => {
    const { fake, holder } = keeping()
    const { ctx } = fake
    const atRisk = await assessVolumes(
      ctx,
      { znodes: readZnodes(older), path: '/', how: 'mirror' },
      readZnodes(recordedTree),
    )
    const backUp = step('take', 'Back up', { type: 'back-up-before-restore', store: '/s', encryption: 'none' })
    const plan = {
      ...resumablePlanFields('restore-zookeeper', ctx.file.cluster),
      ...{ title: 'Restore', notes: [], accepted: [], stages: [stage('way-back', 'Back up', [backUp])] },
    }
    const [keeper, later] = ['2026-11-21T030000Z-0001', '2026-11-21T040000Z-0002']
    for (const run of [keeper, later]) {
      const journal = await createJournal(join(getRunsFolder(process.env, 'orchard'), run), systemClock)
      const by = { user: 'ann', host: 'desk', pid: 1, token: 1 }
      await journal.append([
        {
          event: 'run-started',
          run,
          by,
          plan: run === keeper ? addVolumeNotes(plan, decideVolumes(atRisk, true)) : plan,
        },
        { event: 'step-started', part: 'way-back/take' },
        { event: 'step-finished', part: 'way-back/take', found: 'absent', evidence: '' },
        { event: 'run-finished' },
      ])
      await journal.close()
    }

    const advice = await say(fake)

    expect(advice).toContain(`dcosctl restore ${getNameOfBackupBeforeRestore(keeper)} --only service:/data/paused\n`)
    expect(advice).toContain(`dcosctl node activate ${holder.name}\n`)
  })

  test.each([false, true])(
    'on an agent that does not answer is unknown, unless that is deactivated: %s',
    async deactivated => {
      const { fake } = cluster()
      fake.lost.push({ id: 'old-S7', since: '2026-11-01T00:00:00.000Z', deactivated })
      fake.unreachableAgents = 1

      const {
        observed,
        passed,
        unknown = false,
      } = await volumesKnownHealthCheck.ask(
        createHealthCheckDataSource(fake.ctx, contextOf().signal, { past: [], periodSeconds: 0 }),
        0,
      )

      expect([observed, passed, unknown]).toEqual([
        expect.stringContaining('no answer from old-S7'),
        deactivated,
        !deactivated,
      ])
    },
  )

  test('that a pod of an SDK service has lost is one piece of advice, however many tasks the pod has', async () => {
    const service = { name: 'db', role: 'db-role', frameworkId: 'F', isLabelled: true }
    const lost = { volume: 'lost' }
    const { fake } = cluster({ ...recordedTree, ...sdkTree(service, { 'node-1-server': lost, 'node-1-repair': lost }) })

    expect((await say(fake)).match(/pod replace [\w-]*/g)).toEqual(['pod replace node-1'])
  })

  test('is no finding if it was only just being created', async () => {
    const { fake } = cluster()
    vi.mocked(readLiveSchedulerZnodes).mockResolvedValueOnce(readZnodes(older))

    expect(await say(fake)).toBe('')
  })

  test('that is lost leaves instances waiting, also where it was the last one', async () => {
    const { fake } = cluster(without('orders', 'ledger', 'toplevel'))
    for (const agent of fake.agents) agent.reserved = []

    expect(await say(fake)).toMatch(
      /Instances of \/data\/paused, \/data\/queue wait.*\/v2\/apps\/data\/paused\/tasks\/data_paused.*_app\.1\?wipe=true.*\/v2\/pods\/data\/queue::instances\/data_queue\.instance-[0-9a-f-]{36}\?wipe=true/s,
    )
  })
})
