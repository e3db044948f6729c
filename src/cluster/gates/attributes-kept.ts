// Checks that Mesos will accept an agent again after its restart.

import { ignoreMissing } from '../../base/errors.ts'
import { findIncompatibleAgentChanges } from '../../clients/mesos/agent-changes.ts'
import { fetchMesosFlags } from '../../clients/mesos/master-metrics.ts'
import { PortClosedError } from '../../clients/ssh/errors.ts'
import { createNodeServiceHttpClient } from '../context/cluster-context.ts'
import { agentSettingsFiles, agentSettingsScript, predictAgentSettingsAfterRestart } from '../dcos/agent-settings.ts'
import { runAsRootOnNode } from '../discovery/node.ts'
import type { GateCheck } from './checker.ts'

const scriptTimeoutMs = 30_000

export const agentAttributesKeptCheck: GateCheck<'attributes-kept'> = async ({ node, version, reinstalls }, ctx) => {
  const wanted = 'the attributes and resources that it has now'
  const flags = await ignoreMissing(
    fetchMesosFlags(createNodeServiceHttpClient(ctx, node, 'agent')),
    error => error instanceof PortClosedError,
  )
  // Pass if the agent is already down, since the following steps may start it again.
  if (!flags) return { well: true, saw: `not compared: the agent on ${node} is not running`, wanted }
  const output = await runAsRootOnNode(ctx, node, agentSettingsScript, {
    purpose: "reading the agent's settings",
    timeoutMs: scriptTimeoutMs,
  })
  const settings = predictAgentSettingsAfterRestart(output, reinstalls)
  if (!settings) return { well: false, saw: `systemd on ${node} does not say which files its agent reads`, wanted }

  // MESOS_RECONFIGURATION_POLICY=additive came with DC/OS 1.11 (dcos/dcos gen/dcos-config.yaml).
  const usualPolicy = version.startsWith('1.10.') ? 'equal' : 'additive'
  const policy = settings.get('MESOS_RECONFIGURATION_POLICY') === 'equal' ? 'equal' : usualPolicy
  const changed = (['attributes', 'resources'] as const).flatMap(flag => {
    const next = settings.get(`MESOS_${flag.toUpperCase()}`) ?? ''
    return findIncompatibleAgentChanges(flag, flags[flag] ?? '', next, policy).map(says => ({ flag, says }))
  })
  const [first] = changed
  if (!first) return { well: true, saw: 'unchanged', wanted }
  return {
    well: false,
    saw: `the agent on ${node} would not start again: ${changed.map(({ says }) => says).join('; ')}`,
    wanted,
    remedy: `on ${node}, set them as they are now:  sudo vi ${agentSettingsFiles[first.flag]}`,
  }
}
