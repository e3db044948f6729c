// Checks that no step of any run still runs on a master or on another agent.

import { masterNames } from '../context/world.ts'
import { objectToRunningSteps } from '../discovery/running-steps.ts'
import { someAgents } from '../discovery/some-agents.ts'
import { readWatchedAgents } from '../discovery/watched-agents.ts'
import type { Ask } from './checker.ts'

/** An unreachable agent does not fail the check, since it may be the next one to be reinstalled. */
export const noRunningStep: Ask<'no-running-step'> = async ({ except }, world) => {
  const [{ agents }, watched] = await Promise.all([someAgents(world), readWatchedAgents(world)])
  const active = agents.flatMap(({ name, standing }) => (standing === 'active' ? [name] : []))
  const others = [...new Set([...active, ...watched])].filter(name => name !== except && world.nodes.has(name))
  const [onMasters, onAgents] = await Promise.all([
    objectToRunningSteps(world, masterNames(world), 'fail'),
    objectToRunningSteps(world, others, 'pass'),
  ])
  const saw = 'none on the masters, or on the agents that answer'
  return onMasters ?? onAgents ?? { well: true, saw, wanted: 'no step that still runs' }
}
