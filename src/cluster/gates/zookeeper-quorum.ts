// Checks that all ZooKeeper servers answer and follow one leader.

import { errorMessage, findErrorSuggestion } from '../../base/errors.ts'
import { isLeaderMode } from '../../clients/zookeeper/session/four-letter.ts'
import type { CheckVerdict } from '../../plan/types.ts'
import { getClusterKindAdapter, isObserver } from '../context/kind.ts'
import { provesServiceDown } from '../discovery/outage.ts'
import { suggestZookeeperFix } from '../discovery/why-down.ts'
import { fetchZookeeperState } from '../discovery/zookeeper-server.ts'
import type { GateCheck } from './checker.ts'

export const zookeeperQuorumCheck: GateCheck<'zookeeper-quorum'> = async (
  { masters, unreached = [] },
  ctx,
): Promise<CheckVerdict> => {
  const rows = await Promise.all(
    masters.map(async name => {
      try {
        return { name, mode: (await fetchZookeeperState(ctx, name)).mode }
      } catch (error) {
        const isUnknown = !provesServiceDown(error)
        return {
          name,
          mode: undefined,
          why: errorMessage(error),
          isUnknown,
          remedy: isUnknown ? findErrorSuggestion(error) : undefined,
        }
      }
    }),
  )
  const knowsAllServers = getClusterKindAdapter(ctx).knowsAllServers(ctx)
  const leaders = rows.filter(({ mode }) => isLeaderMode(mode))
  const followers = rows.filter(({ mode }) => mode === 'follower')
  const observers = rows.filter(({ name, mode }) => mode === 'observer' && (isObserver(ctx, name) || !knowsAllServers))
  const voters = masters.filter(name => !isObserver(ctx, name)).length
  const out = rows.filter(row => ![...leaders, ...followers, ...observers].includes(row))
  const allOfThem = masters.length === 1 ? 'one server, standalone' : `one leader and ${voters - 1} followers`
  const wanted = knowsAllServers ? allOfThem : 'every server in the quorum'
  const alone = rows.filter(({ mode }) => mode === 'standalone').map(({ name }) => name)
  if (!knowsAllServers && alone.length > 0 && rows.length > 1) {
    const saw = `${alone.join(', ')} ${alone.length === 1 ? 'runs' : 'run'} standalone, apart from the others`
    return { well: false, saw, wanted, remedy: await suggestZookeeperFix(ctx, []) }
  }
  if (out.length === 0 && leaders.length === 1) {
    const observing = observers.map(({ name }) => `, ${name} observes`).join('')
    return { well: true, saw: `${leaders[0]?.name} leads, ${followers.length} follow${observing}`, wanted }
  }
  // A server reports `follower` only while it has a leader, so the leader must be one of the masters that we did not
  // ask.
  if (out.length === 0 && leaders.length === 0 && unreached.length > 0) {
    const saw = `${followers.map(({ name }) => name).join(', ')} in the quorum; their leader can't be reached`
    return { well: true, saw, wanted }
  }
  if (out.length === 0 && leaders.length === 0 && !knowsAllServers)
    return { well: true, saw: `${masters.join(', ')} in the quorum; the leader is another server`, wanted }
  const problems = out.map(
    ({ name, why, isUnknown }) =>
      `${name} ${isUnknown ? "can't be checked" : 'is not in the quorum'}${why ? ` (${why})` : ''}`,
  )
  const mayLead =
    leaders.length === 0 && (out.some(({ isUnknown }) => isUnknown) || (!knowsAllServers && out.length < rows.length))
  if (leaders.length !== 1 && !mayLead) problems.push(`${leaders.length} leaders`)
  const down = out.filter(({ isUnknown }) => !isUnknown).map(({ name }) => name)
  const unasked = out.find(({ isUnknown }) => isUnknown)
  const remedy = unasked?.remedy ?? (unasked && down.length === 0 ? undefined : await suggestZookeeperFix(ctx, down))
  const unknown = leaders.length <= 1 && out.length > 0 && out.every(({ isUnknown }) => isUnknown)
  return { well: false, ...(unknown && { unknown }), saw: problems.join('; '), wanted, ...(remedy && { remedy }) }
}
