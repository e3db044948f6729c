// `dcosctl disk --prune` on a member of an ensemble: what it deletes, and when it deletes nothing.

import { appendFileSync, readFileSync, rmSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { buildEmptySnapshot } from '../../../../src/formats/zookeeper/write-snapshot.ts'
import { collectNodeEvidence } from '../../../../src/health/causes/collect-evidence.ts'
import { diagnoseEnsemble } from '../../../../src/health/causes/diagnose.ts'
import { freeDiskHandler } from '../../../../src/operations/disk/free-disk.ts'
import { measureDisks } from '../../../../src/operations/disk/measure-disks.ts'
import { planFreeDisk } from '../../../../src/operations/disk/plan-free-disk.ts'
import { listRefusals } from '../../../../src/operations/disk/refusals.ts'
import { type DcosPlan, parsePlan } from '../../../../src/plan/dcos-plan.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { MemberWithFiles } from './member-with-files.ts'

const stepContext = stepContextOf({ part: 'delete/zookeeper' })

const measure = ({ ctx }: MemberWithFiles) => measureDisks(ctx, { names: [] })

async function plan(member: MemberWithFiles): Promise<DcosPlan> {
  const planned = planFreeDisk(member.ctx, await measure(member))
  if (!planned) throw new Error('nothing can be deleted')
  return parsePlan(JSON.parse(JSON.stringify(planned)))
}

async function perform({ ctx }: MemberWithFiles, { stages }: DcosPlan): Promise<unknown> {
  const part = stages[0]?.parts[0]
  if (part?.kind !== 'step' || part.action.type !== 'free-disk') throw new Error('the plan deletes nothing')
  return freeDiskHandler.perform(part.action, ctx, stepContext)
}

/** Changes a byte in the middle, so that the file still ends like a whole one. */
function damage(member: MemberWithFiles, name: string): void {
  const content = readFileSync(member.path(name))
  content.writeUInt8(content.readUInt8(60) ^ 1, 60)
  member.write(name, content)
}

test('the newest three snapshots stay, with the last log that begins at or before the oldest', async () => {
  const member = new MemberWithFiles()

  await perform(member, await plan(member))

  expect(member.list()).toBe('snapshot.40 snapshot.50 snapshot.60 log.31 log.41 log.51 log.61')
  expect(planFreeDisk(member.ctx, await measure(member))).toBeUndefined()
})

test('only snapshots that decode count, compressed or not', async () => {
  const member = new MemberWithFiles()
  member.write('snapshot.70', '')
  damage(member, 'snapshot.60')
  rmSync(member.path('snapshot.50'))
  member.write('snapshot.50.gz', gzipSync(buildEmptySnapshot()))
  member.write('snapshot.55.snappy', 'cut off')

  await perform(member, await plan(member))

  expect(member.list()).toMatch(/^snapshot.30 snapshot.40 .* snapshot.70 log.21 log.31 /)
})

test('an empty newest log, as a full disk leaves it, is no gap', async () => {
  const member = new MemberWithFiles()
  member.write('log.71', '')

  await perform(member, await plan(member))

  expect(member.list()).toMatch(/^snapshot.40 .* log.71$/)
})

const faults: readonly (readonly [reason: string, cause: (member: MemberWithFiles) => void])[] = [
  [
    'none of its snapshots decodes',
    member => {
      for (const name of member.list().match(/snapshot\S+/g) ?? []) damage(member, name)
    },
  ],
  ['its logs have a gap after snapshot.40 (log.61', member => rmSync(member.path('log.51'))],
  ['its logs have a gap after snapshot.40 (log.51', member => member.writeLog(0x41, 0x48)],
  ['its logs have a gap after snapshot.40 (log.61', member => damage(member, 'log.61')],
]

test.each(faults)('nothing is planned if %s', async (reason, cause) => {
  const member = new MemberWithFiles()
  cause(member)

  const measured = await measure(member)

  expect(listRefusals(measured.nodes)).toEqual([{ node: 'zk1', reason: expect.stringContaining(reason) }])
  expect(planFreeDisk(member.ctx, measured)).toBeUndefined()
})

test.each(faults)('nothing is deleted if, after the plan, %s', async (reason, cause) => {
  const member = new MemberWithFiles()
  const planned = await plan(member)
  cause(member)
  const before = member.list()

  await expect(perform(member, planned)).rejects.toThrow(reason)

  expect(member.list()).toBe(before)
})

test('a new member, to which the leader has sent the whole tree, is not reported while nothing on it is old', async () => {
  const member = new MemberWithFiles()
  for (const name of member
    .list()
    .split(' ')
    .filter(name => !/\.6/.test(name)))
    rmSync(member.path(name))
  member.write('snapshot.0', buildEmptySnapshot())

  expect((await measure(member)).nodes).toEqual([expect.not.objectContaining({ refusal: expect.anything() })])
})

test('a member whose files are gone still has its disks shown', async () => {
  const member = new MemberWithFiles()
  rmSync(member.path(''), { recursive: true })

  expect((await measure(member)).nodes).toMatchObject([
    { disks: [{ mount: '/' }], refusal: expect.stringContaining("can't be read") },
  ])
})

test('what has become old since the plan stays', async () => {
  const member = new MemberWithFiles()
  const planned = await plan(member)
  member.write('snapshot.70', buildEmptySnapshot())
  member.writeLog(0x71, 0x72)

  await perform(member, planned)

  expect(member.list()).toMatch(/^snapshot.40 .* log.31 /)
})

test('what has become needed since the plan stays', async () => {
  const member = new MemberWithFiles()
  const planned = await plan(member)
  damage(member, 'snapshot.60')

  expect(await perform(member, planned)).toContain('kept: zk1 snapshot.30')

  expect(member.list()).toMatch(/^snapshot.30 .* log.21 /)
})

test('a snapshot that has changed since the plan stays, and so do its logs', async () => {
  const member = new MemberWithFiles()
  const planned = await plan(member)
  appendFileSync(member.path('snapshot.20'), 'x')

  await perform(member, planned)

  expect(member.list()).toMatch(/^snapshot.20 .* log.11 /)
})

test('nothing is deleted if the oldest kept snapshot changes after it was decoded', async () => {
  const member = new MemberWithFiles()
  const planned = await plan(member)
  member.beforeScript = ({ purpose }) => purpose.startsWith('deleting') && member.write('snapshot.40', '')

  await expect(perform(member, planned)).rejects.toThrow('snapshot.40 has changed')

  expect(member.list()).toMatch(/^snapshot.10 .* log.1 /)
})

test("files are read and deleted as the server's user", async () => {
  const member = new MemberWithFiles()
  const planned = await plan(member)
  const users: unknown[] = []
  member.beforeScript = ({ runAs }) => users.push(typeof runAs === 'object' && 'owner' in runAs ? runAs.owner : runAs)

  await perform(member, planned)

  expect(new Set(users)).toEqual(new Set(['zookeeper']))
})

test('the run goes without a lock only if a disk is full, and never stays paused', async () => {
  const member = new MemberWithFiles()
  expect(await plan(member)).toMatchObject({ lock: 'changing-without-zookeeper', onFailure: 'end' })

  member.setFreeKib(0)

  expect(await plan(member)).toMatchObject({ lock: 'none', onFailure: 'end' })
})

async function diagnoseFullDisk(member: MemberWithFiles): Promise<string> {
  member.setFreeKib(0)
  const value = await collectNodeEvidence(member.ctx, 'zk1', Promise.resolve(true))
  const [cause] = diagnoseEnsemble({
    masters: [{ name: 'zk1', zookeeper: { trouble: 'refused' } }],
    nodes: new Map([['zk1', { value: { ...value, member: { lacksAutopurge: true, isInContainer: false } } }]]),
    backup: { trouble: 'no store' },
    run: undefined,
    now: new Date(),
  })
  return [cause?.message, ...(cause?.next ?? [])].join('\n')
}

test('status names the cure while old files are on the full disk, and only then', async () => {
  const member = new MemberWithFiles()
  expect(await diagnoseFullDisk(member)).toMatch(
    /Old snapshots and logs take .* on zk1\.\n.* dcosctl disk zk1 --prune\n.* --set autopurge\.purgeInterval=1/,
  )

  await perform(member, await plan(member))

  expect(await diagnoseFullDisk(member)).toMatch(/its data\.\nsee what fills it: .* du /)
})
