// The znodes and volumes of a real Marathon, and those of an SDK service in the form that its source writes.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readSchedulerZnode } from '../../../../../src/cluster/dcos/scheduler-znodes.ts'
import type { JsonObject } from '../../../../lab/services/json.ts'
import { choice, encode, many, message, one } from '../../../../lab/services/protobuf.ts'
import type { FakeContext } from '../../../../utils/fake-world.ts'

const readFixture = (name: string) =>
  JSON.parse(readFileSync(join(import.meta.dirname, '../../../../fixtures/marathon-1.11/volumes', name), 'utf8'))

export function defined<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('It is undefined.')
  return value
}

export type Tree = Record<string, Buffer>

export const recordedTree: Tree = Object.fromEntries(
  Object.entries<string>({ '/marathon': '', ...readFixture('znodes.json') }).map(([path, data]) => [
    path,
    Buffer.from(data ?? '', 'base64'),
  ]),
)

const agents: Record<string, { id: string; reserved_resources_full: Record<string, JsonObject[]> }> =
  readFixture('reservations.json')
const recordedAgents = Object.keys(agents)
  .toSorted()
  .map(address => defined(agents[address]))

/** What a1, a2 and a3 have reserved. */
export const recordedVolumes = recordedAgents.map(agent => Object.values(agent.reserved_resources_full).flat())

export function giveRecordedVolumes(fake: FakeContext): void {
  for (const [index, agent] of fake.agents.entries())
    Object.assign(agent, { id: recordedAgents[index]?.id, reserved: recordedVolumes[index] })
}

/** The agent with the volume of the suspended /data/paused. */
export const holderOf = ({ agents }: Pick<FakeContext, 'agents'>) =>
  defined(agents.find(({ reserved }) => JSON.stringify(reserved).includes('data_paused#')))

export const without = (...names: readonly string[]): Tree =>
  Object.fromEntries(Object.entries(recordedTree).filter(([path]) => !names.some(name => path.includes(name))))

const rootGroup = '/marathon/state/group/2/root'

/** As it was when Marathon had only /data/orders and /data/eu/billing/ledger. */
export const earlierTree: Tree = {
  ...without('paused', 'toplevel', 'queue', 'shop_web'),
  [rootGroup]: defined(recordedTree[`${rootGroup}/2027-01-04T17:53:41.767Z`]),
}

export const readZnodes = (tree: Tree) =>
  Object.entries(tree).flatMap(([path, data]) => readSchedulerZnode(path, () => data) ?? [])

// The numbers are those of apache/mesos include/mesos/mesos.proto.
const value = () => message({ value: one(1, 'string') })
const labels = () => message({ labels: many(1, () => message({ key: one(1, 'string'), value: one(2, 'string') })) })
const reservation = () =>
  message({
    principal: one(1, 'string'),
    labels: one(2, labels),
    role: one(3, 'string'),
    type: one(4, choice({ STATIC: 1, DYNAMIC: 2 })),
  })
const resource = () =>
  message({
    name: one(1, 'string'),
    role: one(6, 'string'),
    disk: one(7, () => message({ persistence: one(1, () => message({ id: one(1, 'string') })) })),
    reservation: one(8, reservation),
    reservations: many(13, reservation),
  })
const taskInfo = message({
  name: one(1, 'string'),
  task_id: one(2, value),
  slave_id: one(3, value),
  resources: many(4, resource),
  executor: one(5, () => message({ resources: many(5, resource) })),
  labels: one(10, labels),
})

const toLabels = (texts: Record<string, string>) => ({
  labels: Object.entries(texts).map(([key, text]) => ({ key, value: text })),
})

export interface SdkService {
  readonly name: string
  readonly role: string
  /** Since 0.57.3, its reservations have that as a label. */
  readonly frameworkId: string
  readonly isLabelled: boolean
  /** Without reservation refinement, a resource has a role and one reservation (dcos-commons ResourceBuilder). */
  readonly isRefined?: boolean
}

export function sdkVolume(
  { role, frameworkId, isLabelled, isRefined = true }: SdkService,
  id: string,
  name = 'disk',
): JsonObject {
  const reserved = {
    principal: 'p',
    labels: toLabels({ resource_id: `resource-${id}`, ...(isLabelled && { framework_id: frameworkId }) }),
  }
  return {
    name,
    ...(name === 'disk' && { disk: { persistence: { id: `volume-${id}` } } }),
    ...(isRefined ? { reservations: [{ ...reserved, role, type: 'DYNAMIC' }] } : { role, reservation: reserved }),
  }
}

interface SdkTask {
  readonly volume: string
  readonly agentId?: string
  readonly isOfExecutor?: boolean
  readonly hasFailed?: boolean
  readonly override?: string
  /** Each start of a task has another id. */
  readonly start?: number
  readonly namespace?: string
}

/** dcos-commons StateStore and FrameworkStore. */
export function sdkTree(service: SdkService, tasks: Record<string, SdkTask>): Tree {
  const root = `/dcos-service-${service.name.replaceAll('/', '__')}`
  const tree: Tree = { [`${root}/FrameworkID`]: encode(value(), { value: service.frameworkId }) }
  for (const [
    name,
    { volume, agentId = '68f22737-S0', isOfExecutor, hasFailed, override, namespace, start = 1 },
  ] of Object.entries(tasks)) {
    const folder = `${root}${namespace ? `/Services/${namespace}` : ''}/Tasks/${name}`
    const [cpus, disk] = [sdkVolume(service, `cpus-${volume}`, 'cpus'), sdkVolume(service, volume)]
    tree[`${folder}/TaskInfo`] = encode(taskInfo, {
      name,
      task_id: { value: `${service.name.replaceAll('/', '.')}__${name}__${start}` },
      slave_id: { value: agentId },
      resources: isOfExecutor ? [cpus] : [cpus, disk],
      executor: { resources: isOfExecutor ? [disk] : [] },
      labels: toLabels({ index: '0', ...(hasFailed && { 'permanently-failed': 'true' }) }),
    })
    if (override) tree[`${folder}/Metadata/goal-state-override`] = Buffer.from(override)
  }
  return tree
}
