// Checks that Marathon works.

import { errorMessage } from '../../../base/errors.ts'
import { formatNodeProblems } from '../../../base/text/node-problems.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { failVerdict, passVerdict } from '../../../plan/verdict.ts'
import { buildNodeLogsCommand } from '../../dcos/units.ts'
import { findMarathonLeader, pingMarathonOnNode } from '../../discovery/marathon/marathon.ts'
import { describeDisconnectedMarathon, findRegisteredFrameworks } from '../../discovery/mesos/frameworks.ts'
import { provesServiceDown } from '../../discovery/outage.ts'
import type { GateCheck } from '../checker.ts'

/** Passes if Marathon answers on each master, and its leader can launch tasks. */
export const marathonConnectedCheck: GateCheck<'marathon-connected'> = async (
  { masters: masterNames, except },
  ctx,
) => {
  const expected = 'Marathon answering, and connected to Mesos'
  const pingPromises = masterNames
    .filter(name => name !== except)
    .map(masterName =>
      pingMarathonOnNode(ctx, masterName).then(
        () => [],
        (error: unknown) => [{ node: masterName, error }],
      ),
    )
  const frameworksPromise = findRegisteredFrameworks(ctx)
  await frameworksPromise.catch(() => {})
  const failedPings = (await Promise.all(pingPromises)).flat()
  const suggestLog = (...failed: readonly string[]) => suggest`see why:  ${buildNodeLogsCommand('marathon', ...failed)}`
  if (failedPings.length > 0)
    return {
      passed: false,
      ...(!failedPings.some(({ error }) => provesServiceDown(error)) && { unknown: true }),
      observed: formatNodeProblems(failedPings.map(({ node, error }) => ({ node, message: errorMessage(error) }))),
      expected,
      suggestion: suggestLog(...failedPings.map(({ node }) => node)),
    }
  const registeredFrameworks = await frameworksPromise
  const disconnectedMessage = describeDisconnectedMarathon(registeredFrameworks)
  if (disconnectedMessage === undefined) return passVerdict('it answers, and is connected to Mesos', expected)
  if (registeredFrameworks.marathonLeader === except) return passVerdict(`it answers, and ${except} leads it`, expected)
  return failVerdict(disconnectedMessage, expected, suggestLog(registeredFrameworks.marathonLeader))
}

/** Passes if Marathon has a leader that answers. */
export const marathonAnswersCheck: GateCheck<'marathon-answers'> = async (_check, ctx) => {
  const { info } = await findMarathonLeader(ctx)
  return passVerdict(`framework ${info.frameworkId ?? 'without an id'} answers`, 'an answer from the Marathon leader')
}
