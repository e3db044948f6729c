// Rollouts of 300 simulated agents in virtual time, with the real planner and engine, beside fixed batches.
import { atMost, figure } from './report.ts'
import { playRollout, type Rollout } from './rollout/play.ts'

const bench = 'rollout'
const agentCount = 300
const ways = {
  default: { atMost: 1 },
  auto: { atMost: 'auto' },
  '30 at a time': { atMost: 30 },
  'batches of 30': { atMost: 30, isBatches: true },
} as const satisfies Record<string, Partial<Rollout>>

for (const [work, wantedShare] of [
  ['upgrade', 1 / 8],
  ['patch', 1 / 10],
] as const) {
  const minutes: number[] = []
  let hurtCount = 0
  for (const [name, way] of Object.entries(ways)) {
    const figures = await playRollout({ agentCount, work, ...way })
    figure(bench, `${name}: ${work}`, figures.minutes / 60, 'h')
    figure(bench, `${name}: ${work}, hurt`, figures.hurtCount, '')
    minutes.push(figures.minutes)
    if (!('isBatches' in way)) hurtCount += figures.hurtCount
  }
  const [byDefault = 0, auto = 0, wide = 0, batches = 0] = minutes
  atMost(bench, `${work}: auto, as a share of the default's time`, auto / byDefault, wantedShare)
  atMost(bench, `${work}: 30 at a time, as a share of the batches' time`, wide / batches, 0.85)
  atMost(bench, `${work}: services that dcosctl took below what they can spare`, hurtCount, 0)
}

const harm = { agentCount, work: 'upgrade', harmAfterSeconds: 1200 } as const
const [slow, fast] = [await playRollout({ ...harm, ...ways.default }), await playRollout({ ...harm, ...ways.auto })]
atMost(
  bench,
  'agents harmed by a fault that shows after 20 minutes: auto, in times of the default',
  fast.harmedCount / slow.harmedCount,
  2,
)

for (const [width, wanted] of [
  [1, 9],
  [10, 6],
] as const) {
  const { taskListCount, doneCount } = await playRollout({ agentCount: 30, work: 'patch', atMost: width })
  atMost(
    bench,
    `lists of all tasks for each of 30 patched agents, ${width} at a time`,
    taskListCount / doneCount,
    wanted,
  )
}
