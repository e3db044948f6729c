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
  const refuse = (at: DefinitionValueWithPath, ofApp: string, ofPod: string, ...field: readonly string[]) =>
    draft.refuse(at, isPod ? ofPod : ofApp, suggestion, { reportedAt: isPod ? ['pod', 0] : ['app', 0, ...field] })
  const differs = (read: (top: Definition) => unknown) => !isDeepStrictEqual(read(before), read(draft))
  const fixedInPod = 'cannot be updated if a pod has persistent volumes'
  const fixedInApp = 'Services with persistent volumes configured may not change'

  if (differs(top => new Set(getVolumesOfType(top, 'persistent').map(({ value }) => value)))) {
    const at = getVolumesOfType(draft, 'persistent')[0] ?? draft.at()
    refuse(at, 'Persistent volumes can not be changed!', 'persistent volumes cannot be updated')
  }
  for (const name of ['cpus', 'mem', 'disk', 'gpus'])
    if (differs(top => sumResource(top, name)))
      refuse(draft.at(name), `${fixedInApp} resource requirements.`, `${name} ${fixedInPod}`, name)
  if (!isPod && differs(top => top.at('requirePorts').value))
    refuse(draft.at('requirePorts'), `${fixedInApp} resource requirements.`, '', 'requirePorts')
  if (changesHostPorts(draft))
    refuse(getHostPorts(draft)[0] ?? draft.at(), `${fixedInApp} host ports.`, `host ports ${fixedInPod}`)
  validateRoleUnchanged(draft)
}

/** A pod reserves for its executor too. Marathon adds decimals exactly, so 0.1 + 0.2 equals 0.3. */
function sumResource(top: Definition, name: string): string {
  const containers = pluckFieldFromEachItem(top.at('containers').items, 'resources')
  const parts = top.at('containers').isThere ? [top.at('executorResources'), ...containers] : [top]
  return parts.reduce((total, part) => total + (part.at(name).number ?? 0), 0).toFixed(9)
}

const getHostPorts = (top: Definition): readonly DefinitionValueWithPath[] => [
  ...pluckFieldFromEachItem([...getPodEndpoints(top), ...top.at('container', 'portMappings').items], 'hostPort'),
  ...pluckFieldFromEachItem(top.at('portDefinitions').items, 'port'),
]

function changesHostPorts(draft: DefinitionUnderValidation): boolean {
  const portsOf = (top: Definition) => getHostPorts(top).map(({ number = 0 }) => number)
  const before = portsOf(draft.before)
  const wanted = portsOf(draft)
  // In `portDefinitions`, Marathon first replaces each 0 with a port that the app had from its range.
  const [from, below] = draft.settings.servicePorts
  const spare = before.filter(port => port >= from && port < below && !wanted.includes(port))
  const assigned = draft.at('portDefinitions').isThere ? wanted.map(port => port || (spare.shift() ?? 0)) : wanted
  return !isDeepStrictEqual(new Set(before), new Set(assigned))
}

/** Marathon asks for `force` here, which dcosctl never sends. It doesn't look at the apps in the body of a group. */
function validateRoleUnchanged(draft: DefinitionUnderValidation): void {
  const role = draft.at('role')
  const before = draft.before.at('role').text
  if (before === undefined || !role.isThere || role.text === before || draft.group !== undefined) return
  draft.refuse(role, 'It is not possible to change the role for existing reservations.', `write "role": "${before}"`)
}
