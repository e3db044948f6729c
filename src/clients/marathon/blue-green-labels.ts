// The labels that a blue-green deployment leaves on apps. They are dcosctl's state, and no part of a wanted definition.

import { isObject } from '../../base/same-json.ts'
import type { AppDefinition } from './groups.ts'

/** Marathon-LB learns from it which of two versions is newer (mesosphere/marathon-lb Longhelp.md). */
export const haproxyDeploymentStartedAtLabel = 'HAPROXY_DEPLOYMENT_STARTED_AT'

/** The label on the temporary new-version app. Its value is the version of the old app that it replaces. */
export const blueGreenReplacedVersionLabel = 'DCOSCTL_REPLACES'

export const isTemporaryApp = ({ definition: { labels } }: { readonly definition: AppDefinition }): boolean =>
  isObject(labels) && labels[blueGreenReplacedVersionLabel] !== undefined

export function withoutHaproxyStartedAtLabel(definition: AppDefinition): AppDefinition {
  if (!isObject(definition.labels)) return definition
  const { [haproxyDeploymentStartedAtLabel]: _, ...otherLabels } = definition.labels
  return { ...definition, labels: otherLabels }
}

/** Marathon restarts an app for any change of its labels, so an update must leave this one as it is. */
export function withStartedAtLabelOf(live: AppDefinition, wanted: AppDefinition): AppDefinition {
  const startedAt = isObject(live.labels) ? live.labels[haproxyDeploymentStartedAtLabel] : undefined
  if (startedAt === undefined) return withoutHaproxyStartedAtLabel(wanted)
  const labels = isObject(wanted.labels) ? wanted.labels : {}
  return { ...wanted, labels: { ...labels, [haproxyDeploymentStartedAtLabel]: startedAt } }
}
