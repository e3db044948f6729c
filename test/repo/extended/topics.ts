// Which slow test files a change concerns. Pure. A fix repeats these, and `bin/test --changed` chooses among them.

const simulatedUpgrades = ['simulation/upgrades/', 'simulation/busy/'] as const

/** Each topic has the test files whose paths, below `test/`, begin with one of its entries. */
export const topics = {
  apps: ['e2e/apps/', 'e2e/restore/restore-apps'],
  backups: [
    ...['e2e/backup/', 'e2e/ensemble/ensemble-backups', 'e2e/ensemble/slow-link', 'unit/backup/'],
    ...['e2e/ensemble/member-files', 'unit/cluster/discovery/'],
    'simulation/backups/',
  ],
  commands: ['e2e/cli/', 'unit/cli/', 'lab/light/'],
  compatibility: ['compat/', 'e2e/compat/'],
  containers: ['e2e/ensemble/container', 'e2e/ensemble/compose-', 'e2e/cli/manual-containers'],
  'dcos-upgrades': ['e2e/upgrade/', ...simulatedUpgrades],
  diagnosis: ['e2e/diagnosis/', 'e2e/ensemble/diverged-', 'e2e/ensemble/healthy-layouts', 'unit/health/'],
  'ensemble-upgrades': [
    ...['e2e/ensemble/ensemble-upgrade', 'e2e/ensemble/ensemble-configure', 'e2e/ensemble/ensemble-after-restart'],
    ...['e2e/ensemble/ensemble-next-start', 'e2e/ensemble/trial-', 'unit/operations/members/'],
    'e2e/ensemble/current-releases',
  ],
  ensembles: [
    ...['e2e/ensemble/ensemble-smoke', 'e2e/ensemble/ensemble-versions', 'e2e/ensemble/ensemble-trouble'],
    ...['e2e/ensemble/ensemble-secured', 'e2e/ensemble/ensemble-settings', 'e2e/ensemble/ensemble-election'],
    'e2e/ensemble/ensemble-quorum-tls',
  ],
  hosts: ['e2e/environments/', 'security/', 'e2e/nodes/node-step'],
  interruptions: [
    ...['e2e/chaos/', 'e2e/upgrade/upgrade-interrupted', 'e2e/upgrade/upgrade-cut-off'],
    ...['unit/engine/', 'unit/cluster/lock/'],
  ],
  lab: ['lab/'],
  maintenance: ['e2e/nodes/maintain', 'e2e/ensemble/ensemble-maintain', 'e2e/ensemble/ensemble-reboot'],
  membership: ['e2e/ensemble/membership-', 'e2e/ensemble/ensemble-new-server', 'e2e/ensemble/ensemble-replace'],
  nodes: ['e2e/nodes/'],
  plans: ['e2e/nodes/expect-plan', 'e2e/upgrade/planned-stops'],
  recovery: ['e2e/recover/', 'lab/lost-masters'],
  restores: ['e2e/restore/', 'e2e/ensemble/containers-restore', 'unit/sweep/'],
  simulation: simulatedUpgrades,
  stores: ['lab/store-', 'unit/store/', 'e2e/backup/second-store', 'e2e/backup/company-rules', 'simulation/backups/'],
} as const satisfies Record<string, readonly string[]>

type Topic = keyof typeof topics

/** The longest entry with which a path begins counts. Code that all commands use has the topics that try it hardest. */
export const topicsByFolder: Readonly<Record<string, readonly Topic[]>> = {
  'bin/': ['commands'],
  'commands/': ['commands'],
  'package-lock.json': ['commands', 'hosts', 'stores'],
  'runbooks/': ['nodes', 'dcos-upgrades'],
  'runbooks/backup': ['backups'],
  'runbooks/change-membership': ['membership'],
  'runbooks/configure-members': ['ensemble-upgrades'],
  'runbooks/deploy-': ['apps'],
  'runbooks/maintain': ['maintenance'],
  'runbooks/manual/': [],
  'runbooks/member-by-member': ['ensemble-upgrades', 'membership'],
  'runbooks/prune': ['stores'],
  'runbooks/rebuild-': ['restores'],
  'runbooks/recover': ['recovery'],
  'runbooks/restore-': ['restores'],
  'runbooks/upgrade-ensemble': ['ensemble-upgrades'],
  'src/backup/': ['backups'],
  'src/base/': ['commands', 'hosts'],
  'src/cli/': ['commands'],
  'src/clients/': ['nodes', 'apps'],
  'src/clients/ssh/': ['hosts', 'interruptions'],
  'src/clients/zookeeper/': ['ensembles', 'interruptions'],
  'src/cluster/': ['dcos-upgrades', 'ensembles'],
  'src/cluster/config/': ['commands', 'compatibility'],
  'src/cluster/ensemble/': ['ensembles'],
  'src/cluster/ensemble/container/': ['containers'],
  'src/cluster/host/': ['diagnosis', 'maintenance'],
  'src/cluster/lock/': ['interruptions', 'restores'],
  'src/engine/': ['interruptions', 'compatibility'],
  'src/entry/': ['commands', 'plans'],
  'src/entry/backup': ['backups'],
  'src/entry/recover': ['recovery'],
  'src/entry/restore': ['restores'],
  'src/entry/rollback': ['restores', 'ensemble-upgrades'],
  'src/formats/': ['backups', 'restores'],
  'src/health/': ['diagnosis'],
  'src/operations/': ['nodes'],
  'src/operations/apps/': ['apps'],
  'src/operations/capacity/': ['nodes', 'maintenance'],
  'src/operations/init/': ['commands', 'ensembles', 'containers'],
  'src/operations/maintain/': ['maintenance'],
  'src/operations/members/': ['ensemble-upgrades'],
  'src/operations/members/membership/': ['membership'],
  'src/operations/recover/': ['recovery'],
  'src/operations/restore/': ['restores', 'recovery'],
  'src/operations/upgrade/': ['dcos-upgrades'],
  'src/plan/': ['plans', 'compatibility'],
  'src/runs/': ['plans', 'interruptions'],
  'src/runs/backup-command/': ['backups'],
  'src/runs/notify/': ['backups'],
  'src/runs/rollout/': ['dcos-upgrades', 'maintenance'],
  'src/schedule/': ['backups'],
  'src/store/': ['stores'],
  'test/compat/': ['compatibility'],
  'test/lab/': ['lab'],
  'test/simulation/': ['simulation'],
  'test/simulation/backups/': ['stores'],
  'test/utils/': [],
}

export interface TestFile {
  readonly path: string
  /** The files of the project that it imports itself. */
  readonly imports: readonly string[]
}

export function findTopics(changed: string): readonly Topic[] | undefined {
  const folders = Object.keys(topicsByFolder).filter(folder => changed.startsWith(folder))
  return topicsByFolder[folders.toSorted((a, b) => b.length - a.length)[0] ?? '']
}

export const isOfTopic = (path: string, topic: Topic): boolean =>
  topics[topic].some(start => path.startsWith(`test/${start}`))

/** A test file concerns only itself, and a helper outside the table the files that import it. */
export function isConcerned({ path, imports }: TestFile, changed: string): boolean {
  if (changed.endsWith('.test.ts')) return changed === path
  if (changed.endsWith('.md')) return changed.startsWith('runbooks/manual/') && path.startsWith('test/e2e/cli/manual')
  return findTopics(changed)?.some(topic => isOfTopic(path, topic)) ?? imports.includes(changed)
}
