// The plans of a backup, by way and topology: one golden text each, and what must hold of them.

import { describe, expect, test } from 'vitest'
import { buildOnlineBackupPlan } from '../../../runbooks/backup.ts'
import { buildStopAndCopyBackupPlan } from '../../../runbooks/backup-stopped.ts'
import { buildNoQuorumBackupPlan } from '../../../runbooks/backup-without-quorum.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
import type { MemberZxidOnDisk } from '../../../src/plan/facts/member-on-disk.ts'
import { checkAndFormatPlan } from '../plan/plan-text.ts'
import { factsOf } from './facts.ts'

const options = { store: 's3://backups/orchard', encryption: 'none' as const }
const patience = {
  cluster: { within: 120, every: 5, steady: 0 },
  master: { within: 900, every: 5, steady: 10 },
}
const leads = { zookeeper: 'm3', marathon: 'm1', mesos: 'm2' }
const three = factsOf({ masters: 3, agents: 2, leads })
const one = factsOf({ masters: 1, agents: 0 })
const outage = { what: 'single-master-outage', by: 'ana', reason: 'a lab', losses: [] }
const lonely = { what: 'no-majority-lock', by: 'ana', reason: 'm1 and m2 burnt down', losses: [] }

const atRest = (members: readonly MemberZxidOnDisk[], accepted: readonly (typeof lonely)[] = []) =>
  buildNoQuorumBackupPlan({ cluster: three.cluster, members }, { ...options, accepted }, patience.cluster)

const plans: { readonly [name: string]: DcosPlan } = {
  'files, 3 masters': buildOnlineBackupPlan(three, { ...options, method: 'files' }, patience.cluster),
  'files, 2 masters of 5 set aside': buildOnlineBackupPlan(
    three,
    {
      ...options,
      method: 'files',
      unavailable: [
        { name: 'm4', reason: 'm4 (10.0.0.14:22) cannot be reached by SSH', isReached: false, isInQuorum: false },
        { name: 'm5', reason: 'nothing listens on 10.0.0.15:5050 of m5', isReached: true, isInQuorum: true },
      ],
    },
    patience.cluster,
  ),
  'stopped, 3 masters': buildStopAndCopyBackupPlan(three, { ...options, timing: patience, acceptedRisks: [] }),
  'stopped, 1 master': buildStopAndCopyBackupPlan(one, { ...options, timing: patience, acceptedRisks: [outage] }),
  'at rest, all readable': atRest([
    { name: 'm2', epoch: 4, lastZxid: 0x4_0000_0123n },
    { name: 'm1', epoch: 4, lastZxid: 0x4_0000_0120n },
    { name: 'm3', epoch: 3, lastZxid: 0x3_0000_0999n },
  ]),
  'at rest, one left': atRest(
    [
      { name: 'm3', epoch: 4, lastZxid: 0x4_0000_0120n },
      { name: 'm1', why: 'm1 does not answer' },
      { name: 'm2', why: 'm2 does not answer' },
    ],
    [lonely],
  ),
}

describe.each(Object.entries(plans))('%s', (name, plan) => {
  test('reads as it did before', async () => {
    await expect(checkAndFormatPlan(plan)).toMatchFileSnapshot(`../../fixtures/golden/backup ${name}.txt`)
  })

  test('is the same once it was saved and read', () => {
    expect(parsePlan(JSON.parse(JSON.stringify(plan)))).toEqual(plan)
  })

  test('ends like a backup, and waits for nobody', () => {
    expect(plan.onFailure).toBe('end')
  })
})

test('what is stopped stands in a during whose close starts it, behind a gate that asks all others', () => {
  const plan = plans['stopped, 3 masters']
  const parts = plan?.stages.flatMap(stage => stage.parts) ?? []
  const durings = parts.flatMap((part, index) => (part.kind === 'during' ? [{ part, before: parts[index - 1] }] : []))

  expect(plan?.lock).toBe('changing')
  expect(durings).toHaveLength(2)
  for (const { part, before } of durings) {
    expect(part.open.action).toMatchObject({ type: 'copy-stopped' })
    expect(part.close.action).toEqual({ ...part.open.action, type: 'start-again' })
    expect(before).toMatchObject({ kind: 'gate', check: { type: 'others-are-well' } })
  }
})

test('a leader is not stopped where somebody else has the files', () => {
  const stopped = plans['stopped, 3 masters']?.stages
    .flatMap(({ parts }) => parts)
    .flatMap(part => (part.kind === 'during' && part.open.action.type === 'copy-stopped' ? [part.open.action] : []))

  expect(stopped).toEqual([
    { type: 'copy-stopped', node: 'm1', service: 'zookeeper' },
    { type: 'copy-stopped', node: 'm3', service: 'mesos-master' },
  ])
})
