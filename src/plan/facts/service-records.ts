// Keeps what a run has seen of each service: its lowest count, and the crashes of the apps that were stable. Pure.

import type { RunMemory, ServiceRecord } from '../memory.ts'
import type { NodeName } from '../types.ts'
import { getServiceName, type ServicesView } from './may-go-down.ts'
import { countSpare } from './services.ts'
import { getServiceKey, isCrash, listCrashingServices, type SeenTask } from './task-ledger.ts'

/** So many crashes on finished agents pause a rollout. */
const maxCrashes = 3

/** Each agent stamps its tasks by its own clock. */
const clockSkewSeconds = 30

export interface RecordRules {
  /** The crashes that Mesos lists then are from before the run. */
  readonly isFirstLook: boolean
  /** The apps that were whole and had no crash when the plan was made, each with its version. */
  readonly stableVersions: ReadonlyMap<string, string>
  getStage(node: NodeName): 'untouched' | 'working' | 'finished'
  /** Only the checks are left of its turn. */
  isBack(node: NodeName): boolean
}

interface Look extends ServicesView {
  readonly now: number
  readonly tasks: readonly SeenTask[]
}

export function followServices(before: RunMemory, look: Look, rules: RecordRules): RunMemory['services'] {
  const records = new Map(before.services)
  const update = (key: string, fields: Partial<ServiceRecord>): void => {
    const service = look.services.get(key)
    const record = service && { name: getServiceName(service), ...records.get(key), ...fields }
    if (record && JSON.stringify(record) !== JSON.stringify(records.get(key))) records.set(key, record)
  }
  const outages = followLacks(before, look, rules, (key, lowest, of) => {
    if (lowest < (records.get(key)?.lowest?.[0] ?? of)) update(key, { lowest: [lowest, of] })
  })
  for (const key of outages) update(key, { isOut: true })
  for (const [key, { isOut }] of records)
    if (isOut && !outages.has(key)) update(key, { isOut: false, outUntil: look.now })

  const getExcusedUntil = (ownKey: string): number =>
    Math.max(
      0,
      ...[...records].map(([key, { isOut, outUntil = 0 }]) =>
        key === ownKey ? 0 : isOut ? Number.POSITIVE_INFINITY : outUntil,
      ),
    )
  for (const [key, crashes] of Map.groupBy(look.tasks.filter(isCrash), getServiceKey)) {
    const { name = '', version = '' } = look.services.get(key) ?? {}
    if (!rules.stableVersions.has(name)) continue
    const { crashedAt = 0, lastCrashes = [], onFinished = 0, onUntouched = 0 } = records.get(key) ?? {}
    // A failure that only Marathon remembers has no agent, and its age is not known.
    const listed = crashes.filter(({ node, changedAt }) => node !== '' && changedAt > crashedAt - clockSkewSeconds)
    const fresh = listed.filter(({ id }) => !lastCrashes.includes(id))
    if (fresh.length === 0) continue
    const newest = Math.max(crashedAt, ...fresh.map(({ changedAt }) => changedAt))
    const excusedUntil = getExcusedUntil(key)
    const counted =
      rules.stableVersions.get(name) === version && !rules.isFirstLook
        ? fresh.filter(task => task.startedAt > excusedUntil)
        : []
    const isOnFinished = ({ node }: SeenTask): boolean => rules.getStage(node) !== 'untouched' && rules.isBack(node)
    update(key, {
      crashedAt: newest,
      lastCrashes: listed.flatMap(({ id, changedAt }) => (changedAt > newest - 2 * clockSkewSeconds ? id : [])),
      onFinished: onFinished + counted.filter(isOnFinished).length,
      onUntouched: onUntouched + counted.filter(({ node }) => rules.getStage(node) === 'untouched').length,
    })
  }
  return records
}

/**
 * Reports each service that has lacked instances since the last look. Returns those of which the run has taken more
 * than they can spare, which takes an acceptance.
 */
function followLacks(
  before: RunMemory,
  { ledger, missing, services, tasks }: Look,
  { getStage }: RecordRules,
  onLack: (key: string, lowest: number, of: number) => void,
): ReadonlySet<string> {
  // One that runs may only be cut off from Mesos, or wait for a new leader's health check.
  const running = new Set(tasks.flatMap(({ name, outcome }) => (outcome === 'running' ? name : [])))
  const ended = missing.filter(({ name, isApp, mustReturn }) => (isApp || mustReturn) && !running.has(name))
  const replaced = [...before.tasks].flatMap(([name, task]) =>
    task.node !== '' && ledger.tasks.get(name)?.node !== task.node && getStage(task.node) === 'working' ? task : [],
  )
  const lacks = Map.groupBy([...ended, ...replaced], getServiceKey)
  const outages = new Set(missing.map(getServiceKey).filter(key => before.services.get(key)?.isOut))
  if (lacks.size === 0) return outages
  const watched = Map.groupBy(ledger.tasks.values(), getServiceKey)
  const crashing = listCrashingServices(ledger)
  for (const [key, lacking] of lacks) {
    const service = services.get(key)
    const size = watched.get(key)?.length ?? 0
    if (!service || service.isBatch || size === 0) continue
    onLack(key, Math.max(0, size - lacking.length), service.kind === 'framework' ? size : service.wantedCount)
    const takenCount = lacking.filter(({ node }) => getStage(node) === 'working').length
    if (takenCount > countSpare(service, size) && !crashing.has(key)) outages.add(key)
  }
  return outages
}

/** Returns the apps that were stable, and keep crashing on finished agents. */
export const listCrashedApps = ({ services }: RunMemory): readonly ServiceRecord[] =>
  [...services.values()].filter(({ onFinished = 0 }) => onFinished >= maxCrashes)
