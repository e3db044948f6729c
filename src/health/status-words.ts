// Formats the sections of `dcosctl status`, shared by the terminal and HTML pages.

import { counted, listSome } from '../base/text/list-some.ts'
import { sayRoughly } from '../cli/progress/durations.ts'
import { leads } from '../clients/zookeeper/session/four-letter.ts'
import { sayUnreachable } from '../cluster/discovery/unreachable-agents.ts'
import { sayDeactivated } from '../plan/facts/agent-standing.ts'
import { causeMark } from './causes/say-causes.ts'
import {
  type Agents,
  type Answer,
  type Apps,
  type Cause,
  type CheckedHealth,
  knownNow,
  type MasterRow,
  notRecovered,
} from './cluster-status.ts'

/** The text of a status section, one string per paragraph. */
export type Said = readonly string[]

/** Lists why masters could not be queried, each reason once per master. */
export function masterTroubles(masters: readonly MasterRow[], now: Date, causes: readonly Cause[]): Said {
  return masters.flatMap(({ name, version: login, zookeeper, mesos, marathon }) => {
    const newest = new Map<string, number | undefined>()
    for (const [kind, answer] of Object.entries({ login, zookeeper, mesos, marathon })) {
      if ('value' in answer) continue
      const cause = causes.find(
        ({ explains }) => !answer.isPending && explains.some(symptom => symptom === `${kind}:${name}`),
      )
      const trouble = answer.trouble + causeMark(cause?.id)
      newest.set(trouble, Math.max(newest.get(trouble) ?? 0, answer.last?.at.getTime() ?? 0) || undefined)
    }
    return [...newest].map(([trouble, at]) =>
      at === undefined
        ? `${name}: ${trouble}`
        : `${name}: ${trouble} (last answer ${sayRoughly((now.getTime() - at) / 1000)} ago)`,
    )
  })
}

/**
 * Reports how many masters participate. A quorum needs a majority and a leader; unreachable masters count as unknown.
 */
export function sayQuorum(masters: readonly MasterRow[]): Said {
  const count = (answers: readonly Answer<string>[], takesPart: (said: string) => boolean) => {
    const said = answers.flatMap(answer => knownNow(answer) ?? []).filter(takesPart)
    const unknown = answers.filter(answer => 'trouble' in answer && !answer.isDown).length
    const hasQuorum = said.length > masters.length / 2 && said.some(leads)
    const mayHave = unknown > 0 && said.length + unknown > masters.length / 2
    const lacking = said.length > masters.length / 2 ? ', NO LEADER' : ', NO QUORUM'
    return `${said.length} of ${masters.length}${hasQuorum ? '' : mayHave ? `, ${unknown} unknown` : lacking}`
  }
  const zookeeper = count(
    masters.map(master => master.zookeeper),
    () => true,
  )
  const mesos = count(
    masters.map(master => master.mesos),
    said => !said.includes(notRecovered),
  )
  return [`ZooKeeper ${zookeeper}; Mesos ${mesos}`]
}

export function sayAgents({ active, inactive, deactivated, unreachable, refused = [], mesos, used }: Agents): Said {
  const away = inactive.length > 0 ? `, not active: ${listSome(inactive)}` : ''
  const versions = Object.entries(mesos).map(([version, count]) => `${count} run Mesos ${version}`)
  const mixed = versions.length > 1 ? listSome(versions) : ''
  const said = [
    `${active} active${away}`,
    sayDeactivated(deactivated),
    mixed,
    listSome(unreachable.map(sayUnreachable), '; '),
    listSome(refused, '; '),
  ]
  return [said.filter(Boolean).join('; '), sayUsed(used)]
}

const percent = (share: number): string => `${Math.round(share * 100)}%`

const sayUsed = ({ cpus, memory, disk }: Agents['used']): string =>
  `In use: ${percent(cpus)} of the CPUs, ${percent(memory)} of the memory, ${percent(disk)} of the disks`

export function sayApps({ all, pods, unhealthy, deploying }: Apps): Said {
  const both = pods > 0 ? `${all} and ${counted(pods, 'pod')}` : all
  const health = unhealthy.length > 0 ? `${both}, unhealthy: ${listSome(unhealthy)}` : `${both}, all healthy`
  const { deployments, apps } = deploying
  if (deployments === 0) return [health]
  return [`${health}; ${counted(deployments, 'deployment')} in progress: ${listSome(apps)}`]
}

export function sayChecks({ at, all, failed }: CheckedHealth, now: Date): Said {
  const ago = `${sayRoughly((now.getTime() - at.getTime()) / 1000)} ago`
  if (failed.length === 0) return [`${all} passed ${ago}`]
  const open = failed.filter(({ unknown }) => unknown).length
  const said = [failed.length > open ? `${failed.length - open} failed` : [], open > 0 ? `${open} got no answer` : []]
  return [`Of ${all}, ${said.flat().join(', ')} ${ago}`, ...failed.map(({ id, saw }) => `${id}: ${saw}`)]
}

/** What is known; else the reason why not, below what was known before and its age. */
export function sayOr<T>(value: Answer<T>, words: (value: T) => Said, now: Date): Said {
  if ('value' in value) return words(value.value)
  const { trouble, last } = value
  if (!last) return [`? ${trouble}`]
  const age = sayRoughly((now.getTime() - last.at.getTime()) / 1000)
  return [...words(last.value), `This is ${age} old: ${trouble}`]
}
