// Tells which roles' resources an app may use.
import { possibleRoles } from '../../../clients/marathon/rules/roles.ts'
import { isTemplate, type LiveCluster } from './rule.ts'
import type { Workload } from './workload.ts'

/** What Marathon accepts beside `*`. Undefined for a placeholder. */
const ownRoles = ({ id, role }: Workload, { settings }: LiveCluster): readonly string[] | undefined =>
  isTemplate(role.text ?? id) ? undefined : [role.text ?? possibleRoles(id, settings)[0]]

/** Those of the app, without what Marathon refuses. */
export function usableRoles(workload: Workload, cluster: LiveCluster): readonly string[] {
  const { acceptedRoles, persistentVolumes } = workload
  const own = ownRoles(workload, cluster)
  const accepted = acceptedRoles.items.flatMap(({ text }) =>
    text === '*' || (text !== undefined && own?.includes(text) !== false) ? text : [],
  )
  // The default of DC/OS (dcos/dcos packages/marathon/extra/marathon.sh).
  const usable = accepted.length > 0 ? accepted : ['*']
  // Volumes are reserved for the role of their app, with everything else that it needs.
  return persistentVolumes.length > 0 ? [...new Set([...usable, ...(own ?? [])])] : usable
}
