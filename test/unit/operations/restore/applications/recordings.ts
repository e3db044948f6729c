// The recordings of real Kafka and ClickHouse (origin: test/fixtures/applications/README.md), and restores of them.

import { join } from 'node:path'
import { DcosctlError } from '../../../../../src/base/errors.ts'
import type { DataTree } from '../../../../../src/formats/zookeeper/data-tree.ts'
import { rebuildAndVerifyZookeeperTree } from '../../../../../src/formats/zookeeper/inspect.ts'
import { openFolderOrArchive } from '../../../../../src/formats/zookeeper/open-files.ts'
import type {
  ApplicationOptions,
  ApplicationZnode,
} from '../../../../../src/operations/restore/applications/application.ts'
import {
  type ApplicationsAssessment,
  assessApplications,
  type ZookeeperRestoreFacts,
} from '../../../../../src/operations/restore/applications/assess.ts'
import { knownApplications } from '../../../../../src/operations/restore/applications/index.ts'
import { parseKafkaReplicaReport } from '../../../../../src/operations/restore/applications/kafka/replica-report.ts'
import { ApplicationZnodeCollector, toZnodeData } from '../../../../../src/operations/restore/applications/znodes.ts'
import { applyConsent } from '../../../../../src/plan/consent.ts'
import { noteTexts } from '../../../../utils/plan-notes.ts'

export const recordingOf = (name: string): string =>
  join(import.meta.dirname, '../../../../fixtures/applications', `${name}.tar.gz`)

export async function readRecordedTree(name: 'backup' | 'running' | 'stopped'): Promise<DataTree> {
  const found = await rebuildAndVerifyZookeeperTree(await openFolderOrArchive(recordingOf(name)), {})
  if (found.claim !== 'exact') throw new Error(`${name} is damaged`)
  return found.state
}

export type Tree = ReadonlyMap<string, ApplicationZnode>

export async function toTree(state: DataTree): Promise<Tree> {
  const tree = new Map<string, ApplicationZnode>()
  for await (const [path, { data, ephemeralOwner, mtime }] of state.znodes())
    tree.set(path, { ...toZnodeData(data), isEphemeral: ephemeralOwner !== 0n, mtimeMs: mtime })
  return tree
}

export const [backup, running, stopped] = [
  await toTree(await readRecordedTree('backup')),
  await toTree(await readRecordedTree('running')),
  await toTree(await readRecordedTree('stopped')),
]
export const empty: Tree = new Map()

/** Returns a changed copy. Null deletes a znode with all below it; a pair replaces a part of its data. */
export function change(tree: Tree, changes: Record<string, string | Buffer | null | readonly [string, string]>): Tree {
  const changed = new Map(tree)
  for (const [path, to] of Object.entries(changes)) {
    if (to === null) for (const key of tree.keys()) `${key}/`.startsWith(`${path}/`) && changed.delete(key)
    else {
      const data = toZnodeData(
        Buffer.from(Array.isArray(to) ? (tree.get(path)?.text?.replace(to[0], to[1]) ?? '') : (to as string)),
      )
      if (data.bytes === tree.get(path)?.bytes) throw new Error(`${path} stays the same`)
      for (let key = path; key !== '' && !changed.has(key); key = key.slice(0, key.lastIndexOf('/')))
        changed.set(key, { bytes: '', text: '', isEphemeral: false, mtimeMs: 0 })
      changed.set(path, { ...data, isEphemeral: false, mtimeMs: 0 })
    }
  }
  return changed
}

export const move = (tree: Tree, from: string, to: string): Tree =>
  new Map(
    [...tree].flatMap(([path, znode]) => (path.startsWith(`${from}/`) ? [[to + path.slice(from.length), znode]] : [])),
  )

const backupTimeMs = Date.parse('2026-12-26T19:07:00Z')
export const listedAtSeconds = backupTimeMs / 1000 + 600
export const clusterId = 'iNWepvpnRpW6ToCID2Uvfw'
export const ordersId = 'FFusOwTLS5Sg-7t_q0GYyA'

/** What the script prints for brokers.tar.gz; `replica-script.test.ts` checks that. */
export const listOfBroker1 = `broker 1 cluster ${clusterId} time ${listedAtSeconds}
__consumer_offsets-0 id 8cBqbWFHRsC_hxAvoGuz-A epoch 0 end 6
audit-0 id pk9ERjxHSi2ATXZNa1uMOQ epoch 0 end 3
later-0 id D-NfBmgPQI6uesH1WBHg3g epoch 0 end 0
orders-0 id ${ordersId} epoch 0 end 5
orders-1 id ${ordersId} epoch -1 end 0
orders-2 id ${ordersId} epoch 0 end 1
done
`
export const listOfBroker2 = `broker 2 cluster ${clusterId} time ${listedAtSeconds}
__consumer_offsets-0 id 8cBqbWFHRsC_hxAvoGuz-A epoch 1 end 6
audit-0 id pk9ERjxHSi2ATXZNa1uMOQ epoch 1 end 4
later-0 id D-NfBmgPQI6uesH1WBHg3g epoch 1 end 0
orders-0 id ${ordersId} epoch 1 end 7
orders-1 id ${ordersId} epoch 1 end 0
orders-2 id ${ordersId} epoch 1 end 2
done
`
export const replicaList = listOfBroker1 + listOfBroker2

export interface Restore extends Partial<Omit<ZookeeperRestoreFacts, 'backup' | 'liveTrees'>> {
  readonly from?: Tree
  /** One for each group of members. */
  readonly live: readonly Tree[]
  readonly accept?: readonly string[]
  readonly replicas?: string
  readonly options?: Partial<ApplicationOptions>
}

export function collect(tree: Tree): ApplicationZnodeCollector {
  const collector = new ApplicationZnodeCollector(knownApplications)
  for (const [path, znode] of tree) collector.add(path, () => znode)
  return collector
}

/** By default a restore of /kafka with `--how overwrite`. */
export function assess(restore: Restore): ApplicationsAssessment & { readonly text: string } {
  const { from = backup, live, accept = [], replicas, options, ...facts } = restore
  const found = assessApplications(
    { root: '/kafka', mode: 'overwrite', ...facts, backup: collect(from), liveTrees: live.map(collect) },
    {
      isExact: false,
      keepsKafkaMessages: false,
      kafkaLogDirReports: replicas === undefined ? [] : parseKafkaReplicaReport(replicas),
      backupTimeMs,
      nowMs: (listedAtSeconds + 60) * 1000,
      ...options,
    },
    accept.map(what => ({ what, by: 'ann', reason: 'test' })),
  )
  const { notes } = applyConsent(found, { accept, reason: 'test' }, 'ann')
  const items = notes.flatMap(note => note.items ?? [])
  return { ...found, notes, text: [...noteTexts(found), ...items, ...found.followUps].join('\n') }
}

/** Returns the refusal with its advice. */
export function refusalOf(restore: Restore): string {
  try {
    assess(restore)
  } catch (error) {
    if (error instanceof DcosctlError && error.code === 'REFUSED') return [error.message, ...error.next].join('\n')
    throw error
  }
  throw new Error('the restore was not refused')
}
