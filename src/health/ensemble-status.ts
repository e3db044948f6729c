// Implements `dcosctl status` for a ZooKeeper ensemble. If one section fails, the others still appear.

import { type StoreState, storeStates } from '../backup/copy/store-states.ts'
import { withoutLineBreaks } from '../base/line-breaks.ts'
import { foldLine } from '../base/text/wrap.ts'
import { table } from '../cli/table.ts'
import type { ServerState } from '../clients/zookeeper/session/four-letter.ts'
import { masterNames, type World } from '../cluster/context/world.ts'
import { compareMemberCounts } from '../cluster/discovery/compare-members.ts'
import { useAnswersAgain } from '../cluster/discovery/shared-answer.ts'
import { serverState } from '../cluster/discovery/zookeeper-server.ts'
import { hex } from '../formats/zookeeper/damage.ts'
import { answerTo } from './ask-again.ts'
import { type BackupStatus, backupStatus, type Nightly, nightlyHere, paragraph, sayNightly } from './backup-status.ts'
import { backupShrunk, znodesLost } from './causes/apps.ts'
import { asCauses } from './causes/diagnose.ts'
import { membersDisagree } from './causes/members.ts'
import { causeLines, remediesOf } from './causes/say-causes.ts'
import { type Answer, type Cause, knownNow } from './cluster-status.ts'
import { lockOf } from './status-parts.ts'
import { sayOr } from './status-words.ts'
import { formatBackupParagraph, sayStores, storeProblems } from './store-status.ts'
import { largestTree } from './znodes-lost.ts'

interface MemberRow {
  readonly name: string
  readonly address: string
  readonly server: Answer<{ readonly mode: string; readonly zxid: string; readonly version: string | null }>
}

export interface EnsembleStatus {
  readonly kind: 'zookeeper'
  readonly cluster: { readonly name: string; readonly id: string }
  readonly members: readonly MemberRow[]
  readonly lock: Answer<string | null>
  readonly backup: Answer<BackupStatus>
  readonly stores?: Answer<readonly StoreState[]>
  readonly nightly: Answer<Nightly>
  /** The diagnosed causes. For an ensemble, only data loss is diagnosed. */
  readonly causes: readonly Cause[]
  readonly next: readonly string[]
}

export async function ensembleStatus(world: World): Promise<EnsembleStatus> {
  useAnswersAgain(world)
  const { cluster, masters } = world.file
  const servers: ServerState[] = []
  const serverOf = async (name: string) => {
    const server = await serverState(world, name)
    servers.push(server)
    const { mode, zxid, version = null } = server
    return { mode, zxid: hex(zxid), version }
  }
  const [members, compared, held, backup, stores, nightly] = await Promise.all([
    Promise.all(
      masters.map(async ({ name, address }) => ({ name, address, server: await answerTo(() => serverOf(name)) })),
    ),
    answerTo(() => compareMemberCounts(world, masterNames(world))),
    answerTo(() => lockOf(world)),
    answerTo(() => backupStatus(world, Promise.resolve([]))),
    answerTo(() => storeStates(world)),
    answerTo(() => nightlyHere(cluster.name)),
  ])
  const lock = 'value' in held ? { value: held.value?.says ?? null } : { trouble: held.trouble }
  const areServing = members.every(({ server }) => 'value' in server)
  const upkeep = [...storeProblems(stores).flatMap(problem => problem.next), ...(knownNow(nightly)?.next ?? [])]
  const evidence = { backup, compared: knownNow(compared), ...largestTree(servers) }
  // Skip the diagnosis while a run holds the lock: a restore changes the tree on purpose.
  const causes = knownNow(held)
    ? []
    : [membersDisagree, znodesLost, backupShrunk].flatMap(({ id, find }) => asCauses(id, find(evidence)))
  const next = knownNow(held)?.run.next ?? [
    ...(areServing ? [] : ['see what to do:  dcosctl check']),
    ...remediesOf(causes),
    ...(areServing ? upkeep : []),
  ]
  return { kind: 'zookeeper', cluster, members, lock, backup, stores, nightly, causes, next }
}

export function ensemblePage(
  { cluster, members, lock, backup, stores, nightly, causes, next }: EnsembleStatus,
  now: Date,
): string {
  const rows = members.map(({ name, address, server }) =>
    'value' in server
      ? [name, address, server.value.mode, server.value.version ?? '?', server.value.zxid]
      : [name, address, server.lacksQuorum ? 'no quorum' : server.isDown ? 'down' : '?'],
  )
  return [
    `${cluster.name} (${cluster.id})`,
    '',
    ...causeLines(causes),
    table(['member', 'address', 'state', 'version', 'zxid'], rows, [16, 16, 11, 8], false),
    ...members.flatMap(({ server }) => ('value' in server ? [] : foldLine(`  ${withoutLineBreaks(server.trouble)}`))),
    '',
    ...paragraph(
      'Run',
      sayOr(lock, says => [says ?? 'none'], now),
    ),
    ...paragraph('Backup', formatBackupParagraph({ backup, stores }, now)),
    ...paragraph('Stores', [...sayStores(stores, now), ...storeProblems(stores).map(({ says }) => says)]),
    ...paragraph('Nightly', sayOr(nightly, sayNightly, now)),
    ...(next.length > 0 ? ['', 'Try this:', ...next.flatMap(line => foldLine(`  * ${withoutLineBreaks(line)}`))] : []),
  ].join('\n')
}
