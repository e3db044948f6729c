// Decides from the answers of the masters whether ZooKeeper and Mesos serve.

import { hasLostReplicatedLogQuorum, type MasterHealth } from '../clients/mesos/master.ts'
import { isLeaderMode } from '../clients/zookeeper/session/four-letter.ts'
import {
  getQueryValueIfAnswered,
  isNotRecovered,
  isStandaloneAmongOthers,
  type MesosMasterState,
  type QueryResult,
} from './status/cluster-status.ts'

export interface Quorum {
  readonly serving: number
  readonly of: number
  /** Those that can't be asked. */
  readonly unknown: number
  readonly state: 'up' | 'unknown' | 'no leader' | 'no quorum'
}

/** A quorum needs a majority and a leader. */
function count<T>(
  answers: readonly QueryResult<T>[],
  takesPart: (role: T) => boolean,
  leads: (role: T) => boolean,
): Quorum {
  const roles = answers.flatMap(answer => ('value' in answer && takesPart(answer.value) ? [answer.value] : []))
  const counts = {
    serving: roles.length,
    of: answers.length,
    unknown: answers.filter(answer => 'trouble' in answer && !answer.isDown).length,
  }
  const hasMajority = roles.length > answers.length / 2
  if (hasMajority && roles.some(leads)) return { ...counts, state: 'up' }
  if (counts.unknown > 0 && roles.length + counts.unknown > answers.length / 2) return { ...counts, state: 'unknown' }
  return { ...counts, state: hasMajority ? 'no leader' : 'no quorum' }
}

export const countZookeeperQuorum = (modes: readonly QueryResult<string>[]): Quorum =>
  count(
    modes.filter(answer => getQueryValueIfAnswered(answer) !== 'observer'),
    mode => mode !== 'read-only' && !isStandaloneAmongOthers({ value: mode }, modes),
    isLeaderMode,
  )

export function getMesosMasterState(masterHealth: MasterHealth, masterCount: number): MesosMasterState {
  const { state, recovered } = masterHealth
  if (state === 'leading' && hasLostReplicatedLogQuorum(masterHealth, masterCount)) return 'leading-without-quorum'
  return recovered || state === 'elected-not-recovered' ? state : `${state}-not-recovered`
}

export const countMesosQuorum = (states: readonly QueryResult<MesosMasterState>[]): Quorum =>
  count(
    states,
    state => !isNotRecovered(state),
    state => state === 'leading',
  )

export function describeLostQuorum(service: string, { serving, of, unknown, state }: Quorum): string | undefined {
  if (state === 'up') return undefined
  const servingText = `${serving} of ${of} ${serving === 1 ? 'serves' : 'serve'}`
  return state === 'unknown'
    ? `${service} may be down: ${servingText}, and ${unknown} can't be asked.`
    : `${service} has ${state}: ${servingText}.`
}
