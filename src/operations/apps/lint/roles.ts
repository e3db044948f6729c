// Works out which roles' resources an app may use.
import { getAllowedRoles } from '../../../clients/marathon/rules/roles.ts'
import { hasTemplatePlaceholder, type LiveMarathonAndAgents } from './rule.ts'
import type { NormalizedAppOrPod } from './workload.ts'

/** Returns the roles that Marathon accepts for this app besides `*`, or undefined if a placeholder hides them. */
const ownRoles = (
  { id, role }: NormalizedAppOrPod,
  { settings }: LiveMarathonAndAgents,
): readonly string[] | undefined =>
  hasTemplatePlaceholder(role.text ?? id) ? undefined : [role.text ?? getAllowedRoles(id, settings)[0]]

/** Returns the app's accepted resource roles, without those that Marathon would refuse. */
export function getUsableResourceRoles(
  workload: NormalizedAppOrPod,
  cluster: LiveMarathonAndAgents,
): readonly string[] {
  const { acceptedRoles, persistentVolumes } = workload
  const own = ownRoles(workload, cluster)
  const accepted = acceptedRoles.items.flatMap(({ text }) =>
    text === '*' || (text !== undefined && own?.includes(text) !== false) ? text : [],
  )
  // Fall back to the role `*`, the default in DC/OS (dcos/dcos packages/marathon/extra/marathon.sh).
  const usable = accepted.length > 0 ? accepted : ['*']
  // Persistent volumes are reserved for the app's own role, along with its other resources.
  return persistentVolumes.length > 0 ? [...new Set([...usable, ...(own ?? [])])] : usable
}
