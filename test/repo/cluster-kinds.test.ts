// Shared code does not ask which kind of cluster it has. src/cluster/context/README.md says what to do instead.
//
// This searches the source's text, so it finds the usual ways to ask. It does not follow an answer into another name
// or a fallback value, and it does not count declarations (`needs`, `assertClusterHasFeature`) or what the operator
// typed (`init --zookeeper`).
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '../..')

const lines = globSync('{src,commands,runbooks}/**/*.ts', { cwd: root })
  .toSorted()
  .flatMap(path =>
    readFileSync(join(root, path), 'utf8')
      .split('\n')
      .filter(text => !/^\s*(\/\/|\/?\*|import )/.test(text))
      .map(text => ({ path, text })),
  )

/** The files that define the kinds, choose between them, and refuse or skip by them. */
const implementations = [
  'src/plan/facts/cluster-kind.ts',
  'src/cli/cluster-kinds.ts',
  'src/cluster/context/kind.ts',
  'src/cluster/context/ensemble-kind.ts',
  'src/cluster/context/connection-string-kind.ts',
]

const waysToAsk = [
  /\bis(Of)?(Ensemble|Dcos)( \?| &&| \|\||\(|\)|$)/,
  /\b[fF]ile\??\.kind [!=]==/,
  /([!=]==|case) ('dcos'|'member'|dcosKind|ensembleKind)/,
  /(\bnodeNoun|getMasterOrMemberNoun\(\w+\)) [!=]==/,
  /(\b[fF]ile| content)\??\.members\b(?![.,])|'members' in /,
  /getEnsembleMembers\(\w+\) (\?|&&|\|\|)|(!|\|\| |&& |if \()getEnsembleMembers\(/,
  /getClusterKindLabelsAndFeatures\([\w.]+\)\.features|listClusterKindsWithFeature\(/,
]

const findLines = (...patterns: readonly RegExp[]): readonly string[] =>
  lines.filter(({ text }) => patterns.some(pattern => pattern.test(text))).map(({ path }) => path)

test('eight branches on the kind remain outside its implementations', () => {
  expect(findLines(...waysToAsk).filter(path => !implementations.includes(path))).toEqual([
    'src/backup/read/report.ts', // lists the members, if the manifest has some
    'src/cluster/config/load.ts', // recognizes the kind of a cluster file
    'src/operations/init/discover.ts', // recognizes the kind of a host
    'src/operations/init/from-store.ts', // only an ensemble's backups can be taken over
    'src/operations/init/init.ts', // chooses the file to write
    'src/operations/restore/subtree/plan-subtree.ts', // warns about the znodes of DC/OS' services
    'src/runs/aftermath.ts', // looks for the steps of a lost run on agents too, on DC/OS
    'src/store/restorable.ts', // recognizes the kind of a backup
  ])
})

// These ask the adapter what the cluster can do, which a fourth kind would answer without a change here.
test('few places ask whether there is a shell, or whether all servers are known', () => {
  const asking = findLines(
    /listMastersWithShell\(.*\)\.length [=>]/,
    /knowsAllServers.*Adapter|Adapter.*knowsAllServers/,
  )

  expect(asking).toEqual([
    'src/cluster/discovery/compare-members.ts', // without a shell, members are compared by their counts
    'src/cluster/discovery/zookeeper-members.ts', // any server may be an observer
    'src/cluster/gates/zookeeper-quorum.ts', // the leader may be a server that is not named
    'src/cluster/lock/rights.ts', // says why there is no lock on the disks
    'src/health/checks/ensemble.ts', // the leader may be a server that is not named
    'src/operations/restore/applications/applications-stopped.ts', // without a login, it reads the members' files
  ])
})

test('the chroot is read in one place', () => {
  expect(findLines(/connect\??\.chroot/)).toEqual(['src/cluster/config/connect.ts'])
})

test('each module has at most one table by kind', () => {
  expect(findLines(/\bselectByClusterKind\(/)).toEqual([
    'src/backup/create/backup-strategy.ts',
    'src/backup/objects/open-and-decode.ts',
    'src/backup/read/restorable-text.ts',
    'src/cluster/config/rules.ts',
    'src/cluster/context/kind.ts',
    'src/health/strategy.ts',
    'src/operations/restore/zookeeper/strategy.ts',
    'src/plan/facts/cluster-kind.ts',
    'src/runs/rollout-strategy.ts',
    'src/store/restorable.ts',
  ])
})
