// Checks that all ZooKeeper servers answer and follow one leader.

import { because, remedyOf } from '../../base/errors.ts'
import { leads } from '../../clients/zookeeper/session/four-letter.ts'
import type { Verdict } from '../../plan/types.ts'
import { observes } from '../context/kind.ts'
import { provesDown } from '../discovery/outage.ts'
import { adviseOnZookeeper } from '../discovery/why-down.ts'
import { serverState } from '../discovery/zookeeper-server.ts'
import type { Ask } from './checker.ts'

export const zookeeperQuorum: Ask<'zookeeper-quorum'> = async (
  { masters, unreached = [] },
  world,
): Promise<Verdict> => {
  const rows = await Promise.all(
    masters.map(async name => {
      try {
        return { name, mode: (await serverState(world, name)).mode }
      } catch (error) {
        const isUnknown = !provesDown(error)
        return {
          name,
          mode: undefined,
          why: because(error),
          isUnknown,
          remedy: isUnknown ? remedyOf(error) : undefined,
        }
      }
    }),
  )
  const leaders = rows.filter(({ mode }) => leads(mode))
  const followers = rows.filter(({ mode }) => mode === 'follower')
  const observers = rows.filter(({ name, mode }) => mode === 'observer' && observes(world, name))
  const voters = masters.filter(name => !observes(world, name)).length
  const out = rows.filter(row => ![...leaders, ...followers, ...observers].includes(row))
  const wanted = masters.length === 1 ? 'one server, standalone' : `one leader and ${voters - 1} followers`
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
  const said = out.map(
    ({ name, why, isUnknown }) =>
      `${name} ${isUnknown ? "can't be checked" : 'is not in the quorum'}${why ? ` (${why})` : ''}`,
  )
  const mayLead = leaders.length === 0 && out.some(({ isUnknown }) => isUnknown)
  if (leaders.length !== 1 && !mayLead) said.push(`${leaders.length} leaders`)
  const down = out.filter(({ isUnknown }) => !isUnknown).map(({ name }) => name)
  const unasked = out.find(({ isUnknown }) => isUnknown)
  const remedy = unasked?.remedy ?? (unasked && down.length === 0 ? undefined : await adviseOnZookeeper(world, down))
  const unknown = leaders.length <= 1 && out.length > 0 && out.every(({ isUnknown }) => isUnknown)
  return { well: false, ...(unknown && { unknown }), saw: said.join('; '), wanted, ...(remedy && { remedy }) }
}
