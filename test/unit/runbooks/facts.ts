// Builds facts of clusters for tests: so many masters, who leads what, so many agents.

import { planBackupObjects } from '../../../runbooks/backup.ts'
import type { UpgradeOptions } from '../../../runbooks/upgrade.ts'
import type { ClusterFacts, MasterFacts, ServiceWithLeader } from '../../../src/plan/facts/facts.ts'

export interface Topology {
  readonly masters: number
  readonly agents: number
  /** Who leads what; all on m1 unless said. */
  readonly leads?: { readonly [L in ServiceWithLeader]?: string }
  /** Nodes that are at 2.2.1 already. */
  readonly upgraded?: readonly string[]
}

const holds: ClusterFacts['holds'] = {
  from: { metronome: 'm1', iam: 'm1' },
  absent: [{ what: 'etcd', why: 'this cluster has none (there is no dcos-etcdctl)', kind: 'not-needed' }],
}

export function factsOf({ masters, agents, leads = {}, upgraded = [] }: Topology): ClusterFacts {
  const version = (name: string) => (upgraded.includes(name) ? '2.2.1' : '2.1.1')
  const leadsOf = (name: string) =>
    (['zookeeper', 'marathon', 'mesos'] as const).filter(what => (leads[what] ?? 'm1') === name)
  return {
    cluster: { name: 'orchard', id: 'aa11bb22-0000-4000-8000-00000000cafe' },
    masters: names('m', masters).map(
      (name): MasterFacts => ({
        name,
        version: version(name),
        leads: leadsOf(name),
      }),
    ),
    agents: names('a', agents).map((name, index) => ({
      name,
      address: `10.0.0.${21 + index}`,
      version: version(name),
      id: `S${index}`,
      state: 'active',
    })),
    marathon: {
      frameworkId: 'F-0000',
      packages: agents > 0 ? ['kafka 2.10.0-5.0.0', 'marathon-lb 1.15.0'] : [],
      apps: [{ id: '/web', instances: 3, running: 3, unhealthy: 0 }],
    },
    holds,
  }
}

export function optionsFor(facts: ClusterFacts): UpgradeOptions {
  return {
    script: {
      url: 'http://bootstrap.example/upgrade/0123/dcos_node_upgrade.sh',
      sha256: 'ab'.repeat(32),
      from: '2.1.1',
      to: '2.2.1',
    },
    backup: {
      store: 's3://backups/orchard',
      encryption: 'none',
      method: 'files',
      objects: planBackupObjects(facts, 'files'),
      absent: facts.holds.absent,
    },
    agents: { atMost: 2, canaries: 1, soak: 300, failures: 0 },
    timeouts: {
      cluster: { within: 120, every: 5, steady: 0 },
      master: { within: 900, every: 5, steady: 10 },
      agent: { within: 600, every: 5, steady: 0 },
    },
    accepted: [],
    taskFacts: {
      idsByAgent: new Map(),
      ending: [],
      accepted: new Map(),
      acceptedFrameworks: [],
    },
  }
}

const names = (letter: string, amount: number): readonly string[] =>
  Array.from({ length: amount }, (_, index) => `${letter}${index + 1}`)
