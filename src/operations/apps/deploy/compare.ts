// Compares the desired apps and pods with those in Marathon.

import type { ComparedApp } from '../../../../runbooks/deploy-apps.ts'
import { refused } from '../../../base/errors.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import { differingFields, instancesOf, needsOf } from '../../../clients/marathon/definition.ts'
import type { MarathonSettings } from '../../../clients/marathon/rules/settings.ts'
import { versionOf } from './put-app.ts'

/**
 * Returns one comparison for each desired or existing app.
 * @throws DcosctlError REFUSED if an id is an app on one side and a pod on the other
 */
export function compareApps(
  wanted: readonly AppOrPod[],
  current: readonly AppOrPod[],
  settings: MarathonSettings,
): readonly ComparedApp[] {
  const now = new Map(current.map(held => [held.id, held]))
  const then = new Set(wanted.map(({ id }) => id))
  return [
    ...wanted.map(held => compare(held, now.get(held.id), settings)),
    ...current.filter(({ id }) => !then.has(id)).map(surplus),
  ]
}

function compare(
  { kind, id, definition, dependsOn }: AppOrPod,
  now: AppOrPod | undefined,
  settings: MarathonSettings,
): ComparedApp {
  const app = {
    kind,
    id,
    dependsOn,
    instancesThen: instancesOf(kind, definition),
    needs: needsOf(definition, settings, !now),
  }
  if (!now) return { ...app, is: 'missing', fields: [], version: null, instancesNow: 0 }
  if (now.kind !== kind)
    throw refused(
      `${id} should be ${kind === 'app' ? 'an app' : 'a pod'}, but Marathon has ${now.kind === 'app' ? 'an app' : 'a pod'} with this id.`,
      `remove or rename the ${now.kind}, then make a new plan`,
    )
  const fields = differingFields(kind, definition, now.definition, settings)
  const is = fields.length === 0 ? 'same' : 'differs'
  return { ...app, is, fields, version: versionOf(now.definition), instancesNow: instancesOf(kind, now.definition) }
}

const surplus = ({ kind, id, definition, dependsOn }: AppOrPod): ComparedApp => ({
  kind,
  id,
  dependsOn,
  is: 'surplus',
  fields: [],
  version: versionOf(definition),
  needs: [],
  instancesNow: instancesOf(kind, definition),
  instancesThen: 0,
})
