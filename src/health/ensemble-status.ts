// `dcosctl status` of a ZooKeeper ensemble. If one part fails, the others still appear.

import { withoutLineBreaks } from '../base/line-breaks.ts'
import { table } from '../cli/table.ts'
import { type StoreState, storeStates } from '../copies/store-states.ts'
import { hex } from '../formats/zookeeper/damage.ts'
import { foldLine } from '../plan/wrap.ts'
import { serverState } from '../survey/zookeeper-server.ts'
import type { World } from '../world/world.ts'
import { answerTo } from './ask-again.ts'
import {
  type BackupStatus,
  backupStatus,
  type Nightly,
  nightlyHere,
  paragraph,
  sayBackups,
  sayNightly,
} from './backup-status.ts'
import { type Answer, knownNow } from './cluster-status.ts'
import { sayOr } from './status-page.ts'
import { lockOf } from './status-parts.ts'
import { sayStores, storeProblems } from './store-status.ts'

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
  readonly next: readonly string[]
}

export async function ensembleStatus(world: World): Promise<EnsembleStatus> {
  const { cluster, masters } = world.file
  const serverOf = async (name: string) => {
    const { mode, zxid, version = null } = await serverState(world, name)
    return { mode, zxid: hex(zxid), version }
  }
  const [members, held, backup, stores, nightly] = await Promise.all([
    Promise.all(
      masters.map(async ({ name, address }) => ({ name, address, server: await answerTo(() => serverOf(name)) })),
    ),
    answerTo(() => lockOf(world)),
    answerTo(() => backupStatus(world, Promise.resolve([]))),
    answerTo(() => storeStates(world)),
    answerTo(() => nightlyHere(cluster.name)),
  ])
  const lock = 'value' in held ? { value: held.value?.says ?? null } : { trouble: held.trouble }
  const areServing = members.every(({ server }) => 'value' in server)
  const upkeep = [...storeProblems(stores).flatMap(problem => problem.next), ...(knownNow(nightly)?.next ?? [])]
  const next = knownNow(held)?.run.next ?? (areServing ? upkeep : ['see what to do:  dcosctl check'])
  return { kind: 'zookeeper', cluster, members, lock, backup, stores, nightly, next }
}

export function ensemblePage(
  { cluster, members, lock, backup, stores, nightly, next }: EnsembleStatus,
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
    table(['member', 'address', 'state', 'version', 'zxid'], rows, [16, 16, 11, 8], false),
    ...members.flatMap(({ server }) => ('value' in server ? [] : foldLine(`  ${withoutLineBreaks(server.trouble)}`))),
    '',
    ...paragraph(
      'Run',
      sayOr(lock, says => [says ?? 'none'], now),
    ),
    ...paragraph(
      'Backup',
      sayOr(backup, backups => sayBackups(backups, now), now),
    ),
    ...paragraph('Stores', [...sayStores(stores, now), ...storeProblems(stores).map(({ says }) => says)]),
    ...paragraph('Nightly', sayOr(nightly, sayNightly, now)),
    ...(next.length > 0 ? ['', 'Try this:', ...next.flatMap(line => foldLine(`  * ${withoutLineBreaks(line)}`))] : []),
  ].join('\n')
}
