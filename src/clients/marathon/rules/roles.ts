// Marathon's rules for the role of an app or pod, and for the resource roles that it accepts.
import { getAncestorGroupIds } from '../ids.ts'
import type { DefinitionUnderValidation } from './draft.ts'
import { type MarathonSettings, supportsAppRoles } from './settings.ts'
import { fieldShapeBuilders } from './shape.ts'
import { hasPersistentVolumes } from './volumes.ts'

export const roleFieldShape = fieldShapeBuilders.text({ min: 1, since: 9 })

/** Returns the roles that an app with this id may have. The first is the default. */
export function getAllowedRoles(id: string, settings: MarathonSettings): readonly [string, ...string[]] {
  const [top] = getAncestorGroupIds(id)
  if (top === undefined || !supportsAppRoles(settings)) return [settings.role]
  return (settings.enforceRole.get(top) ?? settings.newGroupsEnforceRole)
    ? [top.slice(1)]
    : [settings.role, top.slice(1)]
}

export function validateRoles(draft: DefinitionUnderValidation): void {
  const role = draft.at('role')
  const id = draft.at('id').text ?? ''
  const [top] = getAncestorGroupIds(id)
  const [defaultRole, ...others] = getAllowedRoles(id, draft.settings)
  // An app in the body of a group must have the default role. An existing app may always keep its current role.
  const currentRole = draft.before.at('role').text ?? defaultRole
  const valid = new Set([defaultRole, ...(draft.group === undefined ? others : []), currentRole])
  const setting = { dependsOn: top === undefined ? '--mesos_role' : `enforceRole of ${top}, and --mesos_role` }
  if (role.text && !valid.has(role.text))
    draft.refuse(
      role,
      `got ${role.text}, expected one of: [${[...valid].join(', ')}]`,
      `write "${defaultRole}", or leave it out`,
      setting,
    )
  const own = role.text ?? defaultRole
  checkAccepted(draft, own, role.isThere ? {} : setting)
  if (!supportsAppRoles(draft.settings)) return
  if (own === '*' && hasPersistentVolumes(draft))
    draft.refuse(role, 'Resident apps cannot have the role *', 'use the role of a top-level group')
  draft.fill(role, defaultRole)
}

function checkAccepted(draft: DefinitionUnderValidation, own: string, setting: { readonly dependsOn?: string }): void {
  const kind = draft.at('containers').isThere ? 'pod' : 'app'
  const accepted = draft.at(...(kind === 'pod' ? ['scheduling', 'placement'] : []), 'acceptedResourceRoles')
  if (!accepted.isThere) return
  const reportedAt = ['acceptedResourceRoles']
  const roles = accepted.items
  if (roles.length === 0) draft.refuse(accepted, 'must not be empty', 'remove it, or accept "*"')
  const isResident = hasPersistentVolumes(draft) || (kind === 'app' && draft.written.at('residency').isThere)
  if (isResident && roles.some(({ text }) => text !== '*'))
    draft.refuse(accepted, `A resident ${kind} must have \`acceptedResourceRoles = ["*"]\`.`, 'remove it', {
      reportedAt,
    })
  const foreign = roles.filter(({ text }) => text !== '*' && text !== own)
  for (const at of foreign) {
    const isName = !/^(\.{0,2}$|-)|[\s/]/.test(at.text ?? '')
    draft.refuse(
      at,
      `acceptedResourceRoles can only contain ${own === '*' ? '*' : `* and ${own}`}`,
      `accept only "*"${own === '*' ? '' : ` or "${own}"`}`,
      {
        message: `This ${kind} can't use resources of the role ${at.text}.`,
        reportedAt,
        ...(isName ? { since: 10, ...setting } : {}),
      },
    )
  }
  if (draft.settings.minor !== 9 || foreign.length === 0) return
  // Marathon 1.9 silently removes the roles that later versions reject.
  const kept = roles.filter(at => !foreign.includes(at)).map(({ text }) => text)
  draft.set(accepted, kept.length > 0 ? kept : { app: ['*'], pod: undefined }[kind])
}
