// Plays one seed.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ClusterFile, clusterFileSchema } from '../../../src/cluster/config/schema.ts'
import { decodedJournals } from './cached-journal.ts'
import { Cluster } from './cluster.ts'
import { installFakeBackup } from './fake-backup.ts'
import { installFakeHooks } from './fake-hooks.ts'
import { lockService } from './fake-lock.ts'
import { scheduleFaults } from './faults.ts'
import { Frameworks } from './frameworks.ts'
import type { Machine } from './machine.ts'
import { finishByAdvice, workThroughFaults } from './operator.ts'
import { Random } from './random.ts'
import { Rollout } from './rollout.ts'
import { type Scenario, scenarioOf } from './scenario.ts'
import { startScript } from './scripts.ts'
import { Trace } from './trace.ts'
import { resetTime } from './virtual-time.ts'

export class Simulation {
  readonly scenario: Scenario
  readonly trace = new Trace()
  readonly cluster: Cluster
  readonly frameworks: Frameworks
  readonly file: ClusterFile
  readonly random: Random
  readonly network: Random
  hasFaults = true
  /** In seconds. */
  schedulerGoneSince: number | undefined
  /** The latest one. */
  rollout: Rollout = new Rollout(this, '')

  constructor(seed: number, fixed: Partial<Scenario> = {}) {
    this.scenario = { ...scenarioOf(seed), ...fixed }
    this.random = new Random(seed, 'scripts')
    this.network = new Random(seed, 'network')
    this.cluster = new Cluster(this.scenario, this.trace, machine => {
      machine.node.steps.onStart = (step, unit) => startScript(this, machine, step, unit)
    })
    this.frameworks = new Frameworks(this)
    this.cluster.frameworks = this.frameworks
    this.file = clusterFileOf(this.scenario, this.cluster)
  }

  startScheduler(): void {
    this.frameworks.store.connected = !this.frameworks.store.removed
    this.schedulerGoneSince = undefined
  }

  /** By a name that dcosctl prints. */
  machineNamed(name: string): Machine | undefined {
    return this.cluster.at(this.cluster.machines.find(machine => machine.name === name)?.node.address ?? name)
  }
}

/** Gates ask less often and give up sooner than by default, which makes a seed cheaper. */
function clusterFileOf({ namesAgents, limits, zones, hasHooks }: Scenario, { fake, agents }: Cluster): ClusterFile {
  const { cluster, masters } = fake.ctx.file
  const patience = (within: string, steady: string) => ({ within, every: '20s', steady })
  return clusterFileSchema.parse({
    cluster,
    masters,
    nodes: Object.fromEntries(namesAgents ? agents.map(({ name, node }) => [node.address, { name }]) : []),
    ssh: {},
    upgrade: { agents: { ...limits, ...(zones > 1 && { zoneBy: { attribute: 'zone' } }) } },
    ...(hasHooks && { hooks: { beforeNode: 'true', afterNode: 'true' } }),
    patience: {
      cluster: patience('1m', '0s'),
      master: patience('3m', '10s'),
      agent: patience('6m', '0s'),
      silence: '5m',
      reboot: '3m',
    },
  })
}

export async function simulate(seed: number): Promise<Trace> {
  const stateHome = mkdtempSync(join(tmpdir(), 'dcosctl-simulation-'))
  process.env.XDG_STATE_HOME = stateHome
  try {
    resetTime()
    decodedJournals.clear()
    installFakeBackup()
    const simulation = new Simulation(seed)
    installFakeHooks(simulation)
    lockService.hasQuorum = () => simulation.cluster.hasQuorum
    simulation.trace.log(JSON.stringify(simulation.scenario))
    scheduleFaults(simulation)
    await workThroughFaults(simulation)
    await finishByAdvice(simulation)
    return simulation.trace
  } finally {
    rmSync(stateHome, { recursive: true, force: true })
  }
}
