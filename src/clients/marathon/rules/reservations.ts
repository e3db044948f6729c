// Marathon's rules for what can't change once an app or a pod has a persistent volume.
import { isDeepStrictEqual } from 'node:util'
import type { DefinitionValueWithPath } from '../definition-node.ts'
import { type DefinitionUnderValidation, pluckFieldFromEachItem } from './draft.ts'
import { getPodEndpoints } from './networks.ts'
import { getVolumesOfType, hasPersistentVolumes } from './volumes.ts'

type Definition = Pick<DefinitionValueWithPath, 'at'>

const suggestion = 'keep it as it runs, or deploy it under a new id'

export function validateReservationsUnchanged(draft: DefinitionUnderValidation): void {
  const { before } = draft
  if (!before.isThere || (!hasPersistentVolumes(before) && !hasPersistentVolumes(draft))) return
  const isPod = draft.at('containers').isThere
  const refuse = (node: DefinitionValueWithPath, appReason: string, ofPod: string, ...field: readonly string[]) =>
    draft.refuse(node, isPod ? ofPod : appReason, suggestion, { reportedAt: isPod ? ['pod', 0] : ['app', 0, ...field] })
  const hasChanged = (getValue: (root: Definition) => unknown) => !isDeepStrictEqual(getValue(before), getValue(draft))
  const fixedInPod = 'cannot be updated if a pod has persistent volumes'
  const fixedInApp = 'Services with persistent volumes configured may not change'

  if (hasChanged(root => new Set(getVolumesOfType(root, 'persistent').map(({ value }) => value)))) {
    const volume = getVolumesOfType(draft, 'persistent')[0] ?? draft.at()
    refuse(volume, 'Persistent volumes can not be changed!', 'persistent volumes cannot be updated')
  }
  for (const name of ['cpus', 'mem', 'disk', 'gpus'])
    if (hasChanged(root => sumResource(root, name)))
      refuse(draft.at(name), `${fixedInApp} resource requirements.`, `${name} ${fixedInPod}`, name)
  if (!isPod && hasChanged(root => root.at('requirePorts').value))
    refuse(draft.at('requirePorts'), `${fixedInApp} resource requirements.`, '', 'requirePorts')
  if (changesHostPorts(draft))
    refuse(getHostPorts(draft)[0] ?? draft.at(), `${fixedInApp} host ports.`, `host ports ${fixedInPod}`)
  validateRoleUnchanged(draft)
}

/** A pod reserves for its executor too. Marathon adds decimals exactly, so 0.1 + 0.2 equals 0.3. */
function sumResource(root: Definition, name: string): string {
  const containers = pluckFieldFromEachItem(root.at('containers').items, 'resources')
  const parts = root.at('containers').isThere ? [root.at('executorResources'), ...containers] : [root]
  return parts.reduce((total, part) => total + (part.at(name).number ?? 0), 0).toFixed(9)
}

const getHostPorts = (root: Definition): readonly DefinitionValueWithPath[] => [
  ...pluckFieldFromEachItem([...getPodEndpoints(root), ...root.at('container', 'portMappings').items], 'hostPort'),
  ...pluckFieldFromEachItem(root.at('portDefinitions').items, 'port'),
]

function changesHostPorts(draft: DefinitionUnderValidation): boolean {
  const portsOf = (root: Definition) => getHostPorts(root).map(({ number = 0 }) => number)
  const oldPorts = portsOf(draft.before)
  const newPorts = portsOf(draft)
  // In `portDefinitions`, Marathon first replaces each 0 with a port that the app had from its range.
  const [rangeStart, rangeEnd] = draft.settings.servicePorts
  const spare = oldPorts.filter(port => port >= rangeStart && port < rangeEnd && !newPorts.includes(port))
  const assigned = draft.at('portDefinitions').isThere ? newPorts.map(port => port || (spare.shift() ?? 0)) : newPorts
  return !isDeepStrictEqual(new Set(oldPorts), new Set(assigned))
}

/** Marathon asks for `force` here, which dcosctl never sends. It doesn't look at the apps in the body of a group. */
function validateRoleUnchanged(draft: DefinitionUnderValidation): void {
  const role = draft.at('role')
  const oldRole = draft.before.at('role').text
  if (oldRole === undefined || !role.isThere || role.text === oldRole || draft.group !== undefined) return
  draft.refuse(role, 'It is not possible to change the role for existing reservations.', `write "role": "${oldRole}"`)
}
