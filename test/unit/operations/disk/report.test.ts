// How soon disks are full, and what is said of them.

import { expect, test } from 'vitest'
import { formatDiskReport } from '../../../../src/operations/disk/disk-text.ts'
import {
  estimateSecondsUntilFull,
  type FreeSpaceReading,
  freeSpaceHistoryFile,
} from '../../../../src/operations/disk/growth.ts'
import { measureDisks } from '../../../../src/operations/disk/measure-disks.ts'
import { parseNodeDisks } from '../../../../src/operations/disk/node-disks.ts'
import { planFreeDisk } from '../../../../src/operations/disk/plan-free-disk.ts'
import { buildDiskReport, incompleteDiskReportError } from '../../../../src/operations/disk/report-disks.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { formatShortPlan } from '../../plan/plan-text.ts'

const gib = 1024 ** 3
const now = new Date('2026-11-20T03:00:00Z')
const hours = (ago: number): string => new Date(now.getTime() - ago * 3_600_000).toISOString()
const past = (...free: readonly (readonly [ago: number, gib: number])[]): readonly FreeSpaceReading[] =>
  free.map(([ago, left]) => ({ at: hours(ago), free: { 'a1 /var': left * gib } }))
const full = (readings: readonly FreeSpaceReading[], left: number) =>
  estimateSecondsUntilFull(readings, { node: 'a1', mount: '/var', free: left * gib }, now)

test.each<[what: string, readings: readonly FreeSpaceReading[], left: number, hours: number | null | undefined]>([
  ['grows steadily', past([48, 34], [24, 22]), 10, 20],
  ['began to grow fast yesterday', past([160, 31], [24, 30]), 6, 6],
  ['was cleaned up this night', past([24, 10], [10, 40]), 30, 30],
  ['gets emptier', past([24, 10]), 30, null],
  ['was measured just now for the first time', past([0.5, 40]), 30, undefined],
  ['was last measured a month ago', past([720, 40]), 30, undefined],
])('a disk that %s', (_what, readings, left, expected) => {
  const seconds = full(readings, left)
  expect(typeof seconds === 'number' ? Math.round(seconds / 3600) : seconds).toBe(expected)
})

/** As a1 answers. Docker's part has the shape of `docker system df --format`. */
const answer = [
  'disk\t41943040\t20971520\t/',
  'use\t41943040\t20971520\t/\tDC/OS packages\t2362232012',
  'use\t104857600\t4194304\t/var\tsandboxes\t21474836480',
  'use\t104857600\t4194304\t/var\tlogs\t1073741824',
  'use\t104857600\t4194304\t/var\tpersistent volumes\t5368709120',
  'docker\t104857600\t4194304\t/var\tImages\t64.42GB',
  'docker\t104857600\t4194304\t/var\tBuild Cache\t0B',
  'item\timages\tsha256:ab\tsha256:ab\t1900000000\tshop/web:41 ',
  'item\timages\tsha256:cd\tsha256:cd\t710000000\tshop/report:7 ',
  'item\tpackages\t7-1-1\tmesos--1b4c2e\t540000000\t',
  'end',
].join('\n')

test('it prints the fullest disk first, its biggest things, and the plan', async () => {
  const environment = { XDG_STATE_HOME: scratch() }
  const { ctx } = fakeContext({ agents: 1 })
  ctx.addAgents([{ name: 'a1', address: '10.0.0.21' }])
  const surveyed = { nodes: [{ node: 'a1', ...parseNodeDisks(answer) }] }
  const first = formatDiskReport(buildDiskReport(surveyed, [], now), false)
  expect(first).toContain('Record the free space now, and again from time to time:  dcosctl check --record')

  await freeSpaceHistoryFile.record(environment, 'orchard', {
    at: hours(12),
    free: { 'a1 /var': 5 * gib, 'a1 /': 20 * gib },
  })
  const report = buildDiskReport(surveyed, await freeSpaceHistoryFile.read(environment, 'orchard'), now)
  const plan = planFreeDisk(ctx, surveyed)

  const printed = [
    `$ dcosctl disk a1\n${formatDiskReport(report, false)}\n`,
    `$ dcosctl disk a1 --prune --plan\n${plan && formatShortPlan(plan).trimEnd()}\n`,
  ]
  await expect(printed.join('\n')).toMatchFileSnapshot('../../../fixtures/golden/disk.txt')
})

test("what can't be measured in time is named first", () => {
  const { disks } = parseNodeDisks('use\t10\t5\t/\tlogs\t9\nuse\t10\t5\t/\tpersistent volumes\t\nend')
  expect(
    formatDiskReport(buildDiskReport({ nodes: [{ node: 'a1', disks, itemsByKind: new Map() }] }, [], now), false),
  ).toContain('persistent volumes (too')
})

test('an answer that was cut off is no answer', () => {
  expect(() => parseNodeDisks(answer.replace(/end$/, ''))).toThrow('did not finish')
})

test('without a Mesos leader the masters are still measured, and nothing is deleted by accident', async () => {
  const fake = fakeContext({ masters: 1, agents: 1 })
  fake.node('m1').mesos = 'standby'

  const surveyed = await measureDisks(fake.ctx, { names: [] })

  expect(surveyed.nodes.map(({ node }) => node)).toEqual(['m1'])
  expect(incompleteDiskReportError(buildDiskReport(surveyed, [], now))?.message).toMatch(
    /^The agents can't be listed: .*No answer from m1/,
  )
  expect(() => planFreeDisk(fake.ctx, surveyed)).toThrow("The agents can't be listed")
})
