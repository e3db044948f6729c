// A script and its parser that find out on an agent's host why Mesos rejects the agent.
import { agentSettingsFiles } from './agent-settings.ts'
import { parseKeyValues, printKeyValueShellFunction } from './key-values.ts'
import { mesosWorkDirShellFunction } from './mesos-folders.ts'
import { dcosUnits } from './units.ts'

/**
 * A script that prints the agent's id and whether it recently exited because its attributes or resources changed.
 * systemd restarts such an agent every few seconds, forever. The logged message depends on its reconfiguration policy
 * (apache/mesos src/slave/compatibility.cpp).
 */
export const diagnoseRejectedAgentScript = `${printKeyValueShellFunction}
${mesosWorkDirShellFunction}
latest=$(mesosFolder agent)/meta/slaves/latest
say latest "$latest"
say id "$(basename "$(readlink "$latest")")"
say changed "$(timeout 10 journalctl --quiet --no-pager --output=cat --since='2 minutes ago' -u ${dcosUnits.agent} -u ${dcosUnits.publicAgent} 2>/dev/null |
  grep -c -e 'Incompatible agent info detected' -e 'Configuration change not permitted')"
`

export interface RejectedAgentDiagnosis {
  readonly id: string | undefined
  /** True if the agent exited because its attributes or resources were changed. */
  readonly isChanged: boolean
  /** The path of the `latest` link. If it is removed, the agent joins with a new id when systemd next restarts it. */
  readonly latest: string
}

export function parseRejectedAgentDiagnosis(output: string): RejectedAgentDiagnosis {
  const { value } = parseKeyValues(output)
  return {
    id: value('id'),
    isChanged: Number(value('changed') ?? 0) > 0,
    latest: value('latest') ?? '',
  }
}

export const editAgentAttributesCommand = `sudo vi ${agentSettingsFiles.attributes}`
