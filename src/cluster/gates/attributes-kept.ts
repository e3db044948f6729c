// Checks that Mesos will accept an agent again after its restart.

import { ifThere } from '../../base/errors.ts'
import { refusedChanges } from '../../clients/mesos/agent-changes.ts'
import { mesosFlags } from '../../clients/mesos/master-metrics.ts'
import { PortClosed } from '../../clients/ssh/errors.ts'
import { serviceOn } from '../context/world.ts'
import { agentSettingsScript, settingsAfterStart, settingsFile } from '../dcos/agent-settings.ts'
import { askAsRoot } from '../discovery/node.ts'
import type { Ask } from './checker.ts'

const scriptTimeoutMs = 30_000

export const attributesKept: Ask<'attributes-kept'> = async ({ node, version, reinstalls }, world) => {
  const wanted = 'the attributes and resources that it has now'
  const flags = await ifThere(mesosFlags(serviceOn(world, node, 'agent')), error => error instanceof PortClosed)
  // Pass if the agent is already down, since the following steps may start it again.
  if (!flags) return { well: true, saw: `not compared: the agent on ${node} is not running`, wanted }
  const said = await askAsRoot(world, node, agentSettingsScript, {
    purpose: "reading the agent's settings",
    timeoutMs: scriptTimeoutMs,
  })
  const settings = settingsAfterStart(said, reinstalls)
  if (!settings) return { well: false, saw: `systemd on ${node} does not say which files its agent reads`, wanted }

  // MESOS_RECONFIGURATION_POLICY=additive came with DC/OS 1.11 (dcos/dcos gen/dcos-config.yaml).
  const usualPolicy = version.startsWith('1.10.') ? 'equal' : 'additive'
  const policy = settings.get('MESOS_RECONFIGURATION_POLICY') === 'equal' ? 'equal' : usualPolicy
  const changed = (['attributes', 'resources'] as const).flatMap(flag => {
    const next = settings.get(`MESOS_${flag.toUpperCase()}`) ?? ''
    return refusedChanges(flag, flags[flag] ?? '', next, policy).map(says => ({ flag, says }))
  })
  const [first] = changed
  if (!first) return { well: true, saw: 'unchanged', wanted }
  return {
    well: false,
    saw: `the agent on ${node} would not start again: ${changed.map(({ says }) => says).join('; ')}`,
    wanted,
    remedy: `on ${node}, set them as they are now:  sudo vi ${settingsFile[first.flag]}`,
  }
}
