// Finds on its host why Mesos does not take an agent. Pure parser beside the script.
import { settingsFile } from './agent-settings.ts'
import { mesosFolderFunction } from './mesos-folders.ts'
import { readSaid, sayFunction } from './said.ts'
import { units } from './units.ts'

/**
 * systemd starts such an agent again every few seconds, for ever. What it says when its attributes or resources were changed
 * depends on its policy (apache/mesos src/slave/compatibility.cpp).
 */
export const agentRefusalScript = `${sayFunction}
${mesosFolderFunction}
latest=$(mesosFolder agent)/meta/slaves/latest
say latest "$latest"
say id "$(basename "$(readlink "$latest")")"
say changed "$(timeout 10 journalctl --quiet --no-pager --output=cat --since='2 minutes ago' -u ${units.agent} -u ${units.publicAgent} 2>/dev/null |
  grep -c -e 'Incompatible agent info detected' -e 'Configuration change not permitted')"
`

export interface AgentOnDisk {
  readonly id: string | undefined
  /** Whether it ended because its attributes or resources were changed. */
  readonly isChanged: boolean
  /** Without this link it joins with a new id. systemd starts it again by itself. */
  readonly latest: string
}

export function readAgentOnDisk(output: string): AgentOnDisk {
  const { value } = readSaid(output)
  return {
    id: value('id'),
    isChanged: Number(value('changed') ?? 0) > 0,
    latest: value('latest') ?? '',
  }
}

export const setBack = `sudo vi ${settingsFile.attributes}`
