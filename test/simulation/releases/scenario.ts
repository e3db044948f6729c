// What a seed decides before anything happens: the limits of the rollout, what is wrong with the release, and the churn.
import { Random } from '../upgrades/random.ts'

const taskHarms = ['task fails', 'task is killed', 'task finishes', 'task vanishes', 'task is lost'] as const
export const agentHarms = ["agent fails DC/OS' checks", 'Mesos agent dies', ...taskHarms] as const
export const masterHarms = [
  'etcd is sick',
  'CockroachDB is sick',
  'Marathon is sick',
  "master fails DC/OS' checks",
] as const
const stateHarms = ['app vanishes', 'framework vanishes'] as const
export const harms = [...agentHarms, ...masterHarms, ...stateHarms] as const
export type Harm = (typeof harms)[number]

const churns = [
  'jobs',
  'reserved jobs',
  'replica restart',
  'scaling',
  'flapping app',
  'broken app',
  'broken replica',
  'elections',
] as const
export type Churn = (typeof churns)[number]

export type ReleaseScenario = ReturnType<typeof releaseScenarioOf>

export function releaseScenarioOf(seed: number) {
  const random = new Random(seed, 'release')
  const canaries = random.pick([1, 1, 2])
  // Every third release is good. The others take turns, so that any 20 seeds in a row have every harm.
  const harm: Harm | undefined = seed % 3 === 0 ? undefined : harms[(seed - Math.floor(seed / 3)) % harms.length]
  return {
    seed,
    minAgents: canaries + random.pick([1, 1, 2]),
    limits: { atMost: random.pick([1, 2, 3]), canaries, failures: random.pick([0, 0, 1, 2]) },
    soakSeconds: random.pick([60, 120, 300]),
    harm,
    /** Otherwise the release harms one canary, or one master. */
    harmsEveryNode: random.chance(0.5),
    replicasHold: random.pick(['volume', 'reservation'] as const),
    churn: churns.filter(() => random.chance(harm ? 0.3 : 0.7)),
    interruptions: random.pick([0, 0, 1, 2]),
    resumesWithoutRepair: random.pick([0, 1, 1, 2]),
  }
}
