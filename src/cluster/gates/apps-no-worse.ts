// Checks between two agents that no app got worse since the plan was made.
import { listSome } from '../../base/text/list-some.ts'
import { apps } from '../../clients/marathon/marathon.ts'
import { gotWorse } from '../../plan/facts/missing-tasks.ts'
import { leadingMarathon } from '../discovery/marathon.ts'
import { nameOfAgent, readAgents } from '../discovery/mesos-leader.ts'
import { sharedAnswer } from '../discovery/shared-answer.ts'
import { baselineOf } from '../discovery/survey.ts'
import type { Ask } from './checker.ts'

/** Cached, because every agent in progress needs this list, which may be long. */
const appsAt = sharedAnswer(apps, 2000, 'marathon')

export const appsNoWorse: Ask<'apps-no-worse'> = async ({ node, baseline }, world) => {
  const wanted = 'no app lacks more tasks than before'
  const { agents } = await readAgents(world)
  const agent = agents.find(each => nameOfAgent(world, each) === node)
  // Apps may be missing the tasks of this agent. The following steps bring it back, so don't block them.
  if (!agent || agent.standing === 'not active')
    return { well: true, saw: `not compared: ${node} is down and has to come back first`, wanted }
  const { node: leader } = await leadingMarathon(world)
  const now = baselineOf(await appsAt(world, leader))
  const worse = gotWorse(now, baseline)
  if (worse.length === 0) return { well: true, saw: 'none lacks more tasks', wanted }
  return {
    well: false,
    saw: listSome(worse),
    wanted,
    remedy: 'fix or suspend these apps; or accept them as they are: abandon this run and start it again',
  }
}
