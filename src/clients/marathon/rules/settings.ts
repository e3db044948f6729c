// The settings that differ from one Marathon installation to another.

export interface MarathonSettings {
  /** The minor version, such as 11 for Marathon 1.11. */
  readonly minor: number
  /** Marathon's own Mesos role, or `*` if it has none. */
  readonly role: string
  readonly features: readonly string[]
  readonly defaultNetwork: string | undefined
  readonly bridgeName: string
  /** The range from which Marathon assigns service ports. */
  readonly servicePortRange: readonly [from: number, below: number]
  readonly newGroupsEnforceRole: boolean
  /** The `enforceRole` value of each existing top-level group, by id. */
  readonly enforceRole: ReadonlyMap<string, boolean>
}

/** The settings of a fresh Marathon on DC/OS 2.2 (dcos/dcos packages/marathon/extra/marathon.sh). */
export const defaultMarathonSettings: MarathonSettings = {
  minor: 11,
  role: 'slave_public',
  features: ['vips', 'task_killing', 'external_volumes', 'gpu_resources'],
  defaultNetwork: 'dcos',
  bridgeName: 'mesos-bridge',
  servicePortRange: [10_000, 20_000],
  newGroupsEnforceRole: true,
  enforceRole: new Map(),
}

export const supportsAppRoles = ({ minor }: MarathonSettings): boolean => minor >= 9

/** A group's own settings. A field that a file omits is undefined, and Marathon keeps its current value. */
export interface GroupSettings {
  readonly id: string
  readonly enforceRole?: boolean | undefined
  readonly dependencies?: readonly string[] | undefined
}

export function withEnforceRoleOfGroups(
  settings: MarathonSettings,
  groupSettings: readonly GroupSettings[],
): MarathonSettings {
  const stated = groupSettings.flatMap(({ id, enforceRole }) =>
    enforceRole === undefined ? [] : [[id, enforceRole] as const],
  )
  return stated.length === 0 ? settings : { ...settings, enforceRole: new Map([...settings.enforceRole, ...stated]) }
}
