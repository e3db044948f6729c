// Rules about health checks.

import { DefinitionValueWithPath } from '../../../../clients/marathon/definition-node.ts'
import { getAppPorts } from '../../../../clients/marathon/rules/networks.ts'
import { defaultMarathonSettings } from '../../../../clients/marathon/rules/settings.ts'
import { validateAndNormalizeDefinition } from '../../../../clients/marathon/rules/validate-and-normalize.ts'
import { type LintProblem, type LintRule, lintEachContainer, singleLintProblem } from '../rule.ts'

/** Returns a check that Marathon accepts for this definition. Only an app on the host's network has a port by default. */
function suggestHealthCheck(kind: 'app' | 'pod', top: DefinitionValueWithPath): string {
  if (kind === 'pod') return '"healthCheck": {"exec": {"command": {"shell": "COMMAND"}}}'
  const { definition } = validateAndNormalizeDefinition(kind, top.value, { settings: defaultMarathonSettings })
  return getAppPorts(new DefinitionValueWithPath(definition)).length > 0
    ? '{"protocol": "MESOS_HTTP", "path": "/health", "portIndex": 0}'
    : '{"protocol": "COMMAND", "command": {"value": "COMMAND"}}'
}

export const noHealthCheckRule: LintRule = {
  id: 'no-health-check',
  severity: 'warning',
  why: 'Without a health check, an instance counts as healthy as soon as its process runs. A deployment then replaces working instances with broken ones.',
  find: ({ kind, top, containers }) => {
    // One check is enough to notice a broken pod, which is healthy only if all its containers are.
    if (containers.some(({ healthChecks }) => healthChecks.length > 0)) return []
    return containers.slice(0, 1).map(({ definition: firstContainer }) => ({
      field: firstContainer,
      message: 'There is no health check.',
      suggestion: `add one, such as ${suggestHealthCheck(kind, top)}`,
    }))
  },
}

/** Commands that always succeed. */
const alwaysTrue = /^(true|:|exit 0|echo\b[^|&;]*|\/bin\/true)$/

const getCheckCommand = (healthCheck: DefinitionValueWithPath): DefinitionValueWithPath => {
  const podShellCommandField = healthCheck.at('exec', 'command', 'shell')
  return podShellCommandField.isSet ? podShellCommandField : healthCheck.at('command', 'value')
}

export const uselessHealthCheckRule: LintRule = {
  id: 'useless-health-check',
  severity: 'warning',
  why: 'A check that always succeeds, or whose failures have no effect, hides a broken app.',
  find: ({ top, containers }) =>
    containers
      .flatMap(({ healthChecks }) => healthChecks)
      .flatMap((healthCheck): readonly LintProblem[] => {
        const checkCmd = getCheckCommand(healthCheck)
        if (alwaysTrue.test(checkCmd.text?.trim() ?? 'none'))
          return singleLintProblem(checkCmd, 'This check always succeeds.', 'let it ask the app, for example with curl')
        const maxFailuresField = healthCheck.at('maxConsecutiveFailures')
        // The check of an SDK scheduler reports on its service, which a restart of the scheduler would not help.
        if (maxFailuresField.number !== 0 || top.at('labels', 'DCOS_COMMONS_API_VERSION').isSet) return []
        return singleLintProblem(
          maxFailuresField,
          'Instances that fail this check are never replaced.',
          'set maxConsecutiveFailures to 3',
        )
      }),
}

/** The minimum time between the end of the grace period and killing an instance. Our own choice. */
const minGraceSeconds = 15

export const healthCheckKillsTooSoonRule: LintRule = {
  id: 'impatient-health-check',
  severity: 'warning',
  why: 'A check that gives up quickly kills healthy instances when the network or the agent is slow for a moment, often all at once.',
  find: lintEachContainer(({ healthChecks }) =>
    healthChecks.flatMap(healthCheck => {
      const [intervalSeconds = 60, maxConsecutiveFailures = 3] = [
        healthCheck.at('intervalSeconds').number,
        healthCheck.at('maxConsecutiveFailures').number,
      ]
      if (maxConsecutiveFailures === 0 || intervalSeconds * maxConsecutiveFailures >= minGraceSeconds) return []
      return singleLintProblem(
        healthCheck,
        `An instance is killed after ${intervalSeconds * maxConsecutiveFailures} s without an answer.`,
        `allow at least ${minGraceSeconds} s: raise intervalSeconds or maxConsecutiveFailures`,
      )
    }),
  ),
}
