// What a seed decides before anything happens: the commands, their limits, the harms, and the churn.
import { Random } from '../upgrades/random.ts'

export const agentHarms = [
  "agent fails DC/OS' checks",
  'Mesos agent dies',
  'agent falls silent',
  'task fails',
  'task is killed',
  'task finishes',
  'task vanishes',
  'task is lost',
  'successor never serves',
  'restart loses tasks',
] as const
const masterHarms = [
  'etcd is sick',
  'CockroachDB is sick',
  'Marathon is sick',
  "master fails DC/OS' checks",
  'replicas end',
  'framework vanishes',
  'most apps vanish',
] as const
export const harms = [...agentHarms, ...masterHarms, 'app vanishes', 'app crashes after the turn'] as const
export type Harm = (typeof harms)[number]

/** With their chances. */
const churns = {
  jobs: 0.3,
  'reserved jobs': 0.15,
  scaling: 0.4,
  deployments: 0.3,
  'crashing app': 0.4,
  'broken app': 0.2,
  'stuck task': 0.12,
  previews: 0.3,
  'short-lived apps': 0.25,
  'restart at the plan': 0.35,
  restarts: 0.35,
  'broken replica': 0.15,
  'new replica': 0.2,
  'young replica dies': 0.2,
  'drained before': 0.2,
  'drained meanwhile': 0.2,
  elections: 0.2,
  'failed step': 0.2,
  'bad settings': 0.04,
}
export type Churn = keyof typeof churns

export const webKinds = [
  'has only a readiness check',
  'has a check that Marathon runs',
  'has no check',
  'has a long grace period',
] as const
export type WebKind = (typeof webKinds)[number]

export interface Command {
  readonly verb: 'upgrade' | 'restart' | 'maintain' | 'reinstall' | 'drain'
  readonly nodes: readonly string[]
}

export type BusyScenario = ReturnType<typeof busyScenarioOf>

export function busyScenarioOf(seed: number) {
  const random = new Random(seed, 'busy')
  const canaries = random.pick([1, 1, 2])
  const masters = namesOf('m', random.chance(0.05) ? 5 : 3)
  // `atMost: auto` takes a tenth of the agents. Every other such cluster is nearly full.
  const auto = seed % 25 === 7 ? { isNearlyFull: seed % 50 === 7 } : undefined
  const agents = namesOf('a', auto ? 20 : canaries + random.pick([2, 2, 3]))
  // Every fourth release is good. The others take turns, so that any 26 seeds in a row have every harm.
  const harm = seed % 4 === 0 ? undefined : harms[(seed - Math.floor(seed / 4)) % harms.length]
  const placement = new Random(seed, 'placement')
  const kinds = new Random(seed, 'webKind')
  const drains = !harm && !auto && placement.chance(0.4)
  const packs = { web: placement.chance(0.65), db: placement.chance(0.2), store: placement.chance(0.1) }
  return {
    seed,
    packs,
    /** Otherwise it has a check that Mesos runs, or serves at once. */
    webKind: kinds.chance(0.5) ? kinds.pick(webKinds) : undefined,
    webCount: placement.pick([3, 3, 3, 8]),
    hasPods: placement.chance(0.5),
    masters: masters.length,
    agents: agents.length,
    auto,
    limits: {
      atMost: auto ? 2 : random.pick([1, 1, 2, 3, agents.length]),
      canaries,
      failures: random.pick([0, 0, 0, 1, 2]),
    },
    soakSeconds: random.pick([60, 120, 300]),
    commands: drains
      ? drawDrains(placement, agents)
      : auto?.isNearlyFull && !isOfMasters(harm)
        ? [{ verb: 'maintain', nodes: agents } as Command]
        : drawCommands(random, harm, masters, agents),
    harms: harm ? [...new Set([harm, random.chance(0.25) ? random.pick(harms) : harm])] : [],
    /** Otherwise a harm strikes one node. */
    harmsEveryNode: random.chance(0.5),
    store: random.pick([
      { holds: 'volume' },
      { holds: 'volume' },
      { holds: 'reservation' },
      { holds: 'reservation' },
      { holds: 'volume', policy: 'must-return' },
      { holds: 'reservation', policy: 'must-return' },
      { policy: 'must-return' },
      { holds: 'volume', policy: 'may-end' },
    ] as const),
    churn: (Object.keys(churns) as Churn[]).filter(kind =>
      random.chance(harm === 'restart loses tasks' && kind === 'stuck task' ? 0.6 : churns[kind]),
    ),
    interruptions: random.pick([0, 0, 1, 2]),
    /** After so many the operator gives up. */
    pauses: random.pick([1, 2, 2, 3, 4]),
  }
}

const isOfMasters = (harm: Harm | undefined): boolean =>
  harm === 'app vanishes' || masterHarms.some(each => each === harm)

const namesOf = (letter: string, length: number) => Array.from({ length }, (_, index) => `${letter}${index + 1}`)

function drawDrains(random: Random, [first = '', second = '']: string[]): Command[] {
  const batches = random.pick([[[first]], [[first, second]], [[first], [second]]])
  return batches.map(nodes => ({ verb: 'drain', nodes }))
}

/** They take down a node that the harm can strike. Each one follows if the last has ended with 0, as in a shell's loop. */
function drawCommands(random: Random, harm: Harm | undefined, masters: string[], agents: string[]): Command[] {
  const verb = random.pick(['upgrade', 'upgrade', 'upgrade', 'restart', 'maintain', 'maintain', 'reinstall'] as const)
  if (verb === 'upgrade' || harm === 'app vanishes') return [{ verb: 'upgrade', nodes: [...masters, ...agents] }]
  const all = (harm ? isOfMasters(harm) : random.chance(0.3)) ? masters : agents
  const isLoop = verb === 'reinstall' || random.chance(0.2)
  return isLoop ? all.slice(0, 2).map(node => ({ verb, nodes: [node] })) : [{ verb, nodes: all }]
}
