// An agent that lost its disk: what the checks say, and when its old id may be marked gone.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generateIdentity, identityToRecipient } from 'age-encryption'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { startNodeStep } from '../../../../src/clients/ssh/node-step.ts'
import { createJournal } from '../../../../src/engine/journal-file.ts'
import { getRunFolder, getRunsFolder } from '../../../../src/engine/runs.ts'
import { systemClock } from '../../../../src/engine/system-clock.ts'
import { getClusterStatus } from '../../../../src/health/status/dcos-status.ts'
import { formatStatusPage } from '../../../../src/health/status/page.ts'
import { markAgentGoneHandler } from '../../../../src/operations/nodes/mark-agent-gone.ts'
import * as forget from '../../../../src/operations/nodes/plan-forget.ts'
import { gate, stage } from '../../../../src/plan/builders.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { createAgeEncrypter } from '../../../../src/store/age.ts'
import { createBackupWriter, type EncryptStream } from '../../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { everyPart } from '../../../security/every-part.ts'
import { asCommand } from '../../../utils/as-command.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { noteTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ownKey } from '../../../utils/signing.ts'
import { verdictOf } from '../../cluster/gates/verdict.ts'
import { contentOf } from '../../store/content-of.ts'
import { backupAt } from '../../store/history.ts'
import { circumstances } from '../../store/sample-backup.ts'
import { contextOf } from '../restore/restore-backup.ts'

const planForgetAgent = asCommand(forget.planForgetAgent)
const [oldId, newId] = ['68f22737-S1', 'f151af1f-S0']
const since = '2026-11-20T02:11:00.000Z'

beforeEach(() => void vi.stubEnv('XDG_STATE_HOME', scratch()))
afterEach(() => void vi.unstubAllEnvs())

/** a2 lost its disk and registered with a new id. */
function wiped(more: Parameters<typeof fakeContext>[0] = {}): FakeContext {
  const fake = fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } }, ...more })
  fake.agent('a2').id = newId
  fake.lost.push({ id: oldId, since })
  return fake
}

/** As an upgrade from this workstation leaves it. */
async function upgradedBefore(): Promise<void> {
  const agents = [{ node: 'a2', address: '127.0.0.22', id: oldId }]
  const baseline = { frameworkId: null, agents, apps: [] }
  const patience = { within: 60, every: 5, steady: 0 }
  const asBefore = gate('as-before', 'As before', { type: 'as-before', baseline }, patience)
  const plan: DcosPlan = { ...everyPart, stages: [stage('after', 'Compare', [asBefore])] }
  const run = backupAt('2026-11-01T02')
  const journal = await createJournal(getRunFolder(getRunsFolder(process.env, 'orchard'), run), systemClock)
  const by = { user: 'ann', host: 'control-1', pid: 7, token: 1 }
  await journal.append([{ event: 'run-started', run, plan, by }])
  await journal.close()
}

async function storeWith(signedBy: typeof ownKey | 'nobody', encryption: EncryptStream | 'none' = 'none') {
  const store = createDirectoryStore(scratch())
  const { cluster } = fakeContext().ctx.file
  const take = async (at: string, id: string) => {
    const writer = createBackupWriter({ store, cluster, backup: backupAt(at), encryption, readBack: false, signedBy })
    const registry = { slaves: { slaves: [{ info: { id: { value: id }, hostname: '127.0.0.22' } }] } }
    await writer.object('mesos/registry.json', bytesToStream(Buffer.from(JSON.stringify(registry))), () =>
      contentOf('mesos-registry'),
    )
    await writer.commit({ ...circumstances, started: `${at}:00:00.000Z`, finished: `${at}:01:00.000Z` })
  }
  await take('2026-11-19T02', oldId)
  await take('2026-11-21T02', newId)
  return store
}

const agentsRegistered = (fake: FakeContext) => verdictOf(fake, { type: 'agents-registered', expected: 'all-known' })
const explained = `a2 has the new id ${newId}; its old id ${oldId} is unreachable since 2026-11-20T02:11Z`

describe('the check names the host and both ids', () => {
  test('from the journal of an upgrade', async () => {
    await upgradedBefore()

    expect(await agentsRegistered(wiped())).toMatchObject({
      passed: false,
      observed: explained,
      expected: '3 active, none unreachable',
      suggestion: `the old id won't return, so remove it:  dcosctl agent forget ${oldId}`,
    })
  })

  test('from the journal, also if the backups that know another one can not be read', async () => {
    await upgradedBefore()
    const fake = wiped()
    fake.lost.push({ id: 'S9', since })

    const { observed } = await agentsRegistered(fake)

    expect(observed).toBe(`${explained}; S9 on an unknown host is unreachable since 2026-11-20T02:11Z`)
  })

  test('from the last backup before it was lost', async () => {
    expect(await agentsRegistered(wiped({ store: await storeWith(ownKey) }))).toMatchObject({ observed: explained })
  })

  test('never from a backup that anybody could have written', async () => {
    const { observed } = await agentsRegistered(wiped({ store: await storeWith('nobody') }))

    expect(observed).toBe(`${oldId} on an unknown host is unreachable since 2026-11-20T02:11Z`)
  })

  test('an agent that is only down is not to be removed', async () => {
    await upgradedBefore()
    const fake = wiped()
    fake.agents.splice(1, 1)

    expect(await agentsRegistered(fake)).toMatchObject({
      observed: `a2 (${oldId}) is unreachable since 2026-11-20T02:11Z`,
      suggestion: expect.stringContaining('journalctl'),
    })
  })

  test('one that an upgrade has left half installed is not to be restarted', async () => {
    await upgradedBefore()
    const fake = wiped()
    fake.agents.splice(1, 1)
    const a2 = fake.node('a2')
    a2.swap = 'install_progress'

    expect((await agentsRegistered(fake)).suggestion).toMatch(
      /^a2 is half installed: see "An installation was interrupted"/,
    )
    await startNodeStep(a2.host, { run: 'old', part: 'upgrade', script: 'sleep infinity', token: 1 })
    expect((await agentsRegistered(fake)).suggestion).toMatch(/still runs on a2.*systemctl stop dcosctl-old-upgrade/)
  })

  test('status says it, too', async () => {
    await upgradedBefore()
    const fake = wiped()
    for (const name of fake.masters) fake.node(name).zookeeper = 'closed'

    const page = formatStatusPage(await getClusterStatus(fake.ctx), new Date())

    expect(page.replace(/\s+/g, ' ')).toContain(`Agents 3 active; ${explained}`)
  })
})

describe('agent forget', () => {
  const accepted = { accept: ['agent-may-return'], reason: 'scrapped in October' }
  const stepContext = stepContextOf({ part: 'forget/mark-gone' })
  function actionOf({ stages }: DcosPlan) {
    const parts = stages.flatMap(stage => stage.parts)
    const step = parts.find(part => part.kind === 'step')
    if (step?.action.type !== 'mark-agent-gone') throw new Error('the plan marks no agent gone')
    return step.action
  }

  test('marks the old id gone once its host has another one', async () => {
    await upgradedBefore()
    const fake = wiped()
    const plan = await planForgetAgent(fake.ctx, oldId, {})
    expect(noteTexts(plan)[0]).toBe(`${explained}.`)

    const action = actionOf(plan)
    expect(await markAgentGoneHandler.probe(action, fake.ctx, stepContext)).toBe('absent')
    expect(await markAgentGoneHandler.perform(action, fake.ctx, stepContext)).toBe(`${oldId} is marked gone`)

    expect(await markAgentGoneHandler.probe(action, fake.ctx, stepContext)).toBe('in-place')
    expect(fake.gone).toEqual([oldId])
    await expect(planForgetAgent(fake.ctx, oldId, {})).rejects.toThrow('is already marked gone')
  })

  test('is refused where Mesos can not do it yet, before anything is accepted', async () => {
    await upgradedBefore()
    const fake = wiped()
    for (const master of fake.masters) fake.node(master).mesosVersion = '1.4.4'

    await expect(planForgetAgent(fake.ctx, oldId, {})).rejects.toThrow('runs Mesos 1.4.4, and that needs 1.5 or newer')
  })

  test('an agent that is registered, but not active, and whose host is silent, needs the risk accepted', async () => {
    const fake = wiped()
    fake.agent('a3').active = false
    fake.node('a3').reachable = false

    await expect(planForgetAgent(fake.ctx, '68f22737-S2', {})).rejects.toThrow(
      'a3 (68f22737-S2) has lost its connection to Mesos. It may still run tasks',
    )
    expect((await planForgetAgent(fake.ctx, '68f22737-S2', accepted)).accepted).toHaveLength(1)
  })

  test('an agent that a new leader still waits for is not marked gone before that wait is over', async () => {
    const fake = wiped()
    Object.assign(fake.agent('a3'), { awaited: true })
    fake.node('a3').reachable = false
    const [wait, mark] = (await planForgetAgent(fake.ctx, '68f22737-S2', accepted)).stages
      .flatMap(({ parts }) => parts)
      .slice(-2)
    if (wait?.kind !== 'gate' || mark?.kind !== 'step' || mark.action.type !== 'mark-agent-gone')
      throw new Error('another plan')

    expect(await verdictOf(fake, wait.check)).toMatchObject({
      passed: false,
      observed: 'the new leader still waits for it',
    })
    await expect(markAgentGoneHandler.perform(mark.action, fake.ctx, contextOf())).rejects.toThrow(
      'nobody would replace its tasks',
    )
    expect(fake.gone).toEqual([])
  })

  test.each([
    ['registered', 'it is registered (127.0.0.23)'],
    ['registered, but not active', 'a3 still has this id on its disk'],
  ])('is refused for an agent that is %s', async (how, reason) => {
    const fake = wiped()
    fake.agent('a3').active = how === 'registered'

    await expect(planForgetAgent(fake.ctx, '68f22737-S2', accepted)).rejects.toMatchObject({
      code: 'REFUSED',
      message: expect.stringContaining(`${reason}. Mesos would kill its tasks`),
    })
  })

  test('looks its host up in encrypted backups, if it gets the identity', async () => {
    const key = await generateIdentity()
    const identity = join(scratch(), 'key.txt')
    writeFileSync(identity, key)
    const fake = wiped({ store: await storeWith(ownKey, createAgeEncrypter([await identityToRecipient(key)])) })

    await expect(planForgetAgent(fake.ctx, oldId, {})).rejects.toMatchObject({
      next: expect.arrayContaining([expect.stringContaining('--age-identity FILE')]),
    })
    const notes = noteTexts(await planForgetAgent(fake.ctx, oldId, { identity }))
    expect(notes[0]).toBe(`${explained}.`)
  })

  test('is refused while the host still has the id on its disk, whatever was accepted', async () => {
    await upgradedBefore()
    const fake = wiped()
    fake.agents.splice(1, 1)
    fake.node('a2').idOnDisk = oldId

    await expect(planForgetAgent(fake.ctx, oldId, accepted)).rejects.toThrow('a2 still has this id on its disk')
  })

  test('finds the id on an agent that is down, though nobody remembers which host had it', async () => {
    const fake = wiped()
    fake.agents.splice(1, 1)
    fake.node('a2').idOnDisk = oldId

    await expect(planForgetAgent(fake.ctx, oldId, accepted)).rejects.toThrow('a2 still has this id on its disk')
  })

  test('lets you decide where nobody knows the host, and says since when it is away', async () => {
    const fake = wiped()

    await expect(planForgetAgent(fake.ctx, oldId, {})).rejects.toMatchObject({
      code: 'REFUSED',
      message: expect.stringMatching(/unknown host is unreachable since 2026-11-20T02:11Z.*Mesos kills them/),
      next: expect.arrayContaining([expect.stringContaining("--accept agent-may-return --reason '…'")]),
    })
    const plan = await planForgetAgent(fake.ctx, oldId, accepted)
    expect(plan.accepted).toMatchObject([{ what: 'agent-may-return', reason: 'scrapped in October' }])
    await markAgentGoneHandler.perform(actionOf(plan), fake.ctx, stepContext)
    expect(fake.gone).toEqual([oldId])
  })

  test('a host without an id on its disk proves nothing: the disk may not be mounted', async () => {
    await upgradedBefore()
    const fake = wiped()
    fake.node('a2').idOnDisk = ''

    await expect(planForgetAgent(fake.ctx, oldId, {})).rejects.toThrow('may not be mounted')
  })

  test('does nothing if the agent has come back since the plan was made', async () => {
    await upgradedBefore()
    const fake = wiped()
    const action = actionOf(await planForgetAgent(fake.ctx, oldId, {}))
    fake.agent('a2').id = oldId
    fake.lost.length = 0
    fake.gone.push('another')

    await expect(markAgentGoneHandler.perform(action, fake.ctx, stepContext)).rejects.toThrow('it is registered')
    expect(fake.gone).toEqual(['another'])
  })

  test('has nothing to do if Mesos has forgotten the id by itself', async () => {
    await upgradedBefore()
    const fake = wiped()
    const action = actionOf(await planForgetAgent(fake.ctx, oldId, {}))
    fake.lost.length = 0

    expect(await markAgentGoneHandler.perform(action, fake.ctx, stepContext)).toBe(`Mesos no longer knows ${oldId}`)
    expect(fake.gone).toEqual([])
  })

  test('names the unreachable agents if the id is none of them', async () => {
    await expect(planForgetAgent(wiped().ctx, 'S99', {})).rejects.toMatchObject({
      message: 'Mesos has no unreachable agent with the id S99.',
      next: [expect.stringContaining(oldId)],
    })
  })
})
