// Compares the desired apps and pods with those in Marathon.

import type { ComparedApp } from '../../../../runbooks/deploy-apps.ts'
import { refusedError } from '../../../base/errors.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import { diffDefinitionFields, getInstanceCount, listAppPrerequisites } from '../../../clients/marathon/definition.ts'
import type { MarathonSettings } from '../../../clients/marathon/rules/settings.ts'
import { getDefinitionVersion } from './put-app.ts'

/**
 * Returns one comparison for each desired or existing app.
 * @throws DcosctlError REFUSED if an id is an app on one side and a pod on the other
 */
export function compareApps(
  wanted: readonly AppOrPod[],
  current: readonly AppOrPod[],
  settings: MarathonSettings,
): readonly ComparedApp[] {
  const live = new Map(current.map(app => [app.id, app]))
  const wantedIds = new Set(wanted.map(({ id }) => id))
  return [
    ...wanted.map(app => compare(app, live.get(app.id), settings)),
    ...current.filter(({ id }) => !wantedIds.has(id)).map(toSurplus),
  ]
}

function compare(
  { kind, id, definition, dependsOn }: AppOrPod,
  current: AppOrPod | undefined,
  settings: MarathonSettings,
): ComparedApp {
  const app = {
    kind,
    id,
    dependsOn,
    instancesThen: getInstanceCount(kind, definition),
    needs: listAppPrerequisites(definition, settings, !current),
  }
  if (!current) return { ...app, is: 'missing', fields: [], version: null, instancesNow: 0 }
  if (current.kind !== kind)
    throw refusedError(
      `${id} should be ${kind === 'app' ? 'an app' : 'a pod'}, but Marathon has ${current.kind === 'app' ? 'an app' : 'a pod'} with this id.`,
      `remove or rename the ${current.kind}, then make a new plan`,
    )
  const fields = diffDefinitionFields(kind, definition, current.definition, settings)
  const is = fields.length === 0 ? 'same' : 'differs'
  return {
    ...app,
    is,
    fields,
    version: getDefinitionVersion(current.definition),
    instancesNow: getInstanceCount(kind, current.definition),
  }
}

const toSurplus = ({ kind, id, definition, dependsOn }: AppOrPod): ComparedApp => ({
  kind,
  id,
  dependsOn,
  is: 'surplus',
  fields: [],
  version: getDefinitionVersion(definition),
  needs: [],
  instancesNow: getInstanceCount(kind, definition),
  instancesThen: 0,
})
