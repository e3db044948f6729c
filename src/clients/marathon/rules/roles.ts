// Marathon's rules for the role of an app or pod, and for the resource roles that it accepts.
import { getAncestorGroupIds } from '../ids.ts'
import type { DefinitionUnderValidation } from './draft.ts'
import { type MarathonSettings, supportsAppRoles } from './settings.ts'
import { fieldShapeBuilders } from './shape.ts'
import { hasPersistentVolumes } from './volumes.ts'

export const roleFieldShape = fieldShapeBuilders.text({ min: 1, sinceMinor: 9 })

/** Returns the roles that an app with this id may have. The first is the default. */
export function getAllowedRoles(id: string, settings: MarathonSettings): readonly [string, ...string[]] {
  const [topGroupId] = getAncestorGroupIds(id)
  if (topGroupId === undefined || !supportsAppRoles(settings)) return [settings.role]
  return (settings.enforceRole.get(topGroupId) ?? settings.newGroupsEnforceRole)
    ? [topGroupId.slice(1)]
    : [settings.role, topGroupId.slice(1)]
}

export function validateRoles(draft: DefinitionUnderValidation): void {
  const role = draft.at('role')
  const id = draft.at('id').text ?? ''
  const [top] = getAncestorGroupIds(id)
  const [defaultRole, ...otherRoles] = getAllowedRoles(id, draft.settings)
  // An app in the body of a group must have the default role. An existing app may always keep its current role.
  const currentRole = draft.before.at('role').text ?? defaultRole
  const validRoles = new Set([defaultRole, ...(draft.group === undefined ? otherRoles : []), currentRole])
  const setting = { dependsOn: top === undefined ? '--mesos_role' : `enforceRole of ${top}, and --mesos_role` }
  if (role.text && !validRoles.has(role.text))
    draft.refuse(
      role,
      `got ${role.text}, expected one of: [${[...validRoles].join(', ')}]`,
      `write "${defaultRole}", or leave it out`,
      setting,
    )
  const ownRole = role.text ?? defaultRole
  checkAccepted(draft, ownRole, role.isThere ? {} : setting)
  if (!supportsAppRoles(draft.settings)) return
  if (ownRole === '*' && hasPersistentVolumes(draft))
    draft.refuse(role, 'Resident apps cannot have the role *', 'use the role of a top-level group')
  draft.fill(role, defaultRole)
}

function checkAccepted(
  draft: DefinitionUnderValidation,
  ownRole: string,
  setting: { readonly dependsOn?: string },
): void {
  const kind = draft.at('containers').isThere ? 'pod' : 'app'
  const rolesField = draft.at(...(kind === 'pod' ? ['scheduling', 'placement'] : []), 'acceptedResourceRoles')
  if (!rolesField.isThere) return
  const reportedAt = ['acceptedResourceRoles']
  const roles = rolesField.items
  if (roles.length === 0) draft.refuse(rolesField, 'must not be empty', 'remove it, or accept "*"')
  const isResident = hasPersistentVolumes(draft) || (kind === 'app' && draft.original.at('residency').isThere)
  if (isResident && roles.some(({ text }) => text !== '*'))
    draft.refuse(rolesField, `A resident ${kind} must have \`acceptedResourceRoles = ["*"]\`.`, 'remove it', {
      reportedAt,
    })
  const foreignRoles = roles.filter(({ text }) => text !== '*' && text !== ownRole)
  for (const roleField of foreignRoles) {
    const isName = !/^(\.{0,2}$|-)|[\s/]/.test(roleField.text ?? '')
    draft.refuse(
      roleField,
      `acceptedResourceRoles can only contain ${ownRole === '*' ? '*' : `* and ${ownRole}`}`,
      `accept only "*"${ownRole === '*' ? '' : ` or "${ownRole}"`}`,
      {
        message: `This ${kind} can't use resources of the role ${roleField.text}.`,
        reportedAt,
        ...(isName ? { since: 10, ...setting } : {}),
      },
    )
  }
  if (draft.settings.minor !== 9 || foreignRoles.length === 0) return
  // Marathon 1.9 silently removes the roles that later versions reject.
  const keptRoles = roles.filter(roleField => !foreignRoles.includes(roleField)).map(({ text }) => text)
  draft.set(rolesField, keptRoles.length > 0 ? keptRoles : { app: ['*'], pod: undefined }[kind])
}
