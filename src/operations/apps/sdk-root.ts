// Finds the znodes of an SDK service by the app of its scheduler.

import type { AppOrPod } from '../../clients/marathon/apps-in-groups.ts'
import { normalizeServiceName, serviceZnodePrefix } from '../../cluster/dcos/service-name.ts'
import { getAppLabel, hasSdkPlans } from './deploy/side-by-side.ts'

/** Returns where the app keeps its znodes, if it is the scheduler of an SDK service. */
export function getSdkRoot({ id, definition }: Pick<AppOrPod, 'id' | 'definition'>): string | undefined {
  if (!hasSdkPlans(definition)) return undefined
  const name = getAppLabel(definition, 'DCOS_PACKAGE_FRAMEWORK_NAME') ?? getAppLabel(definition, 'DCOS_SERVICE_NAME')
  return serviceZnodePrefix + normalizeServiceName(name ?? id)
}
