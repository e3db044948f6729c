// Says which tasks of the ledger are missing, why, and how much longer than usual they may take to return.

import { formatDuration } from '../../base/text/durations.ts'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import type { ClusterSnapshot } from '../../cluster/discovery/marathon/task-snapshot.ts'
import type { Service } from '../../plan/facts/services.ts'
import type { Doubt } from '../../plan/facts/serving.ts'
import { getServiceKey, type MissingTask } from '../../plan/facts/task-ledger.ts'
import { sanitizeName, sanitizeServiceName } from '../../plan/values.ts'
import type { LedgerView } from './ledger.ts'

type Missing = Pick<LedgerView, 'missing' | 'snapshot'>

/** Returns a text such as `/web lacks 1 of 3 (ended on a1); store lacks 2 tasks that ran on a1, a2`. */
export function describeMissingTasks({ missing, snapshot }: Missing): string {
  const texts = [...Map.groupBy(missing, getServiceKey)].map(([key, tasks]) => {
    const service = snapshot.services.get(key)
    if (service && service.kind !== 'framework') return describeApp(service, tasks, snapshot)
    const name = sanitizeServiceName(tasks[0]?.service ?? '')
    return `${name} lacks ${formatCount(tasks.length, 'task')}${listNodes(tasks, ' that ran on')}`
  })
  return formatShortList(texts, '; ')
}

function listNodes(tasks: readonly MissingTask[], prefix: string): string {
  const nodes = formatShortList([...new Set(tasks.flatMap(({ node }) => node || []))])
  return nodes && `${prefix} ${nodes}`
}

function describeApp(app: Service, tasks: readonly MissingTask[], snapshot: ClusterSnapshot): string {
  const { name, wantedCount, servingCount } = app
  const byCause = Object.groupBy(tasks, task =>
    snapshot.cutOff.has(task.name) ? 'cutOff' : (snapshot.doubts.get(task.name) ?? 'ended'),
  )
  const { ended = [], ending = [], cutOff = [], unhealthy } = byCause
  // A replacement may have another name than the task that it replaces.
  const [notReadyCount, youngCount] = [countDoubts(app, 'not-ready', snapshot), countDoubts(app, 'young', snapshot)]
  const causes = [
    listNodes(ended, 'ended on'),
    listNodes(ending, 'still ending on'),
    listNodes(cutOff, 'cut off on'),
    unhealthy && `${unhealthy.length} not healthy`,
    notReadyCount > 0 && `${notReadyCount} not ready`,
    youngCount > 0 && `${youngCount} not yet running for ${formatDuration(app.readyAfterSeconds ?? 0)}`,
    ended.length > 0 && describeQueue(snapshot, name),
    // An excuse for the others must not hide how few are left.
    servingCount + Math.max(tasks.length, app.startingCount) < wantedCount &&
      `${servingCount === 0 ? 'none' : `only ${servingCount}`} serving`,
  ]
  const cause = causes.filter(Boolean).join('; ')
  return `${name} lacks ${tasks.length} of ${wantedCount}${cause && ` (${cause})`}`
}

const countDoubts = ({ instances }: Service, doubt: Doubt, { doubts }: ClusterSnapshot): number =>
  instances.filter(({ names }) => names.some(name => doubts.get(name) === doubt)).length

/** Returns Marathon's reasons, such as `InsufficientMemory`, if an instance of this app waits for an offer. */
export function listDeclineReasons({ queue }: Pick<ClusterSnapshot, 'queue'>, appId: string): readonly string[] {
  const entry = queue.find(each => each.appId === appId)
  return entry?.waits === 'for-offers' ? entry.offerDeclineReasons.map(sanitizeName) : []
}

function describeQueue(snapshot: ClusterSnapshot, appId: string): string | false {
  const reasons = listDeclineReasons(snapshot, appId)
  return reasons.length > 0 && `Marathon finds no place: ${reasons.join(', ')}`
}

/** Returns the longest time that an old task may still take to end, and its replacement must run before it counts. */
export function countExtraSeconds({ missing, snapshot }: Missing): number {
  const extras = [...new Set(missing.map(getServiceKey))].map(key => {
    const service = snapshot.services.get(key)
    if (!service) return 0
    const { graceSeconds = 0, readyAfterSeconds = 0 } = service
    if (countDoubts(service, 'ending', snapshot) > 0) return graceSeconds + readyAfterSeconds
    return countDoubts(service, 'young', snapshot) > 0 ? readyAfterSeconds : 0
  })
  return Math.max(0, ...extras)
}
