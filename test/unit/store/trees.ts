// Trees of applications for the rule about losses: by their paths, and as their files would have them.

import { ByteSpan } from '../../../src/formats/zookeeper/byte-range.ts'
import { LastingZnodeTracker } from '../../../src/formats/zookeeper/lasting-znodes.ts'
import type { TxnBody } from '../../../src/formats/zookeeper/transaction.ts'
import { isAtOrBelow, listAncestors } from '../../../src/formats/zookeeper/znode-path.ts'
import { running } from '../operations/restore/applications/recordings.ts'

/** A path may begin with `ephemeral:` or `container:`. Missing parents are persistent. */
export type Paths = readonly string[]

export const times = (count: number, toPaths: (index: number) => string | Paths): Paths =>
  Array.from({ length: count }, (_, index) => toPaths(index)).flat()

export const sequence = (index: number): string => String(index).padStart(10, '0')

export const without = (paths: Paths, ...roots: Paths): Paths =>
  paths.filter(path => !roots.some(root => isAtOrBelow(path.replace(/^\w+:/, ''), root)))

export function toTracker(paths: Paths): LastingZnodeTracker {
  const tracker = new LastingZnodeTracker()
  const create = (path: string, kind: string) => {
    const bytes = Buffer.from(path)
    tracker.apply({ kind: 'create', path: new ByteSpan(bytes, 0, bytes.length), lifetime: { kind } } as TxnBody)
  }
  for (const line of paths) {
    const [, kind = 'persistent', path = ''] = /^(?:(\w+):)?(.*)$/.exec(line) ?? []
    for (const ancestor of listAncestors(path)) create(ancestor, 'persistent')
    create(path, kind)
  }
  return tracker
}

const recorded = (root: string, to: string): Paths =>
  [...running]
    .filter(([path]) => path.startsWith(`${root}/`))
    .map(([path, { isEphemeral }]) => `${isEphemeral ? 'ephemeral:' : ''}${to}${path.slice(root.length)}`)

export const topic = (root: string, name: string, partitions: number): Paths => [
  `${root}/config/topics/${name}`,
  ...times(partitions, index => `${root}/brokers/topics/${name}/partitions/${index}/state`),
]

/** The recording, with four small topics. */
export const kafka = (root: string): Paths => recorded('/kafka', root)

export const clickhouse = (root: string, parts: number): Paths => [
  ...recorded('/ch/t', root),
  ...times(parts, index => [
    `${root}/replicas/r1/parts/1_${index}_${index}_0/columns`,
    `${root}/blocks/1_${index}_7`,
    `${root}/log/log-${sequence(index)}`,
  ]),
]

export const solr = (root: string, collections: number): Paths => [
  ...['live_nodes', 'aliases.json', 'collections', 'configs/plain/schema.xml', 'overseer/queue'].map(
    path => `${root}/${path}`,
  ),
  ...times(collections, index =>
    ['state.json', 'terms/shard1', 'leaders/shard1'].map(path => `${root}/collections/c${index}/${path}`),
  ),
]

export const bookkeeper = (ledgers: number): Paths => [
  ...['LAYOUT', 'INSTANCEID', 'available/readonly', 'cookies/b1:3181', 'idgen'].map(path => `/ledgers/${path}`),
  ...times(ledgers, index => `/ledgers/00/0000/L${String(index).padStart(4, '0')}`),
]

/** `apps` counts the znodes of deleted apps too. */
export const marathon = (apps: number, versions: number): Paths => [
  '/marathon/state/framework-id/b/id',
  ...times(versions, version => [
    `/marathon/state/group/2/root/v${version}`,
    ...times(apps, app => `/marathon/state/apps/${app % 2}/app${app}/v${version}`),
  ]),
]

export const service = (name: string, tasks: number): Paths => [
  `/dcos-service-${name}/FrameworkID`,
  ...times(tasks, index => `/dcos-service-${name}/Tasks/node-${index}/TaskInfo`),
]
