// What differs from one Marathon to another.

export interface MarathonSettings {
  /** 11 for Marathon 1.11. */
  readonly minor: number
  /** Its own; `*` if it has none. */
  readonly role: string
  readonly features: readonly string[]
  readonly defaultNetwork: string | undefined
  readonly bridgeName: string
  /** From these it chooses service ports. */
  readonly servicePorts: readonly [from: number, below: number]
  readonly newGroupsEnforceRole: boolean
  /** `enforceRole` of the top-level groups that exist, by id. */
  readonly enforceRole: ReadonlyMap<string, boolean>
}

/** An empty Marathon of DC/OS 2.2 (dcos/dcos packages/marathon/extra/marathon.sh). */
export const dcosSettings: MarathonSettings = {
  minor: 11,
  role: 'slave_public',
  features: ['vips', 'task_killing', 'external_volumes', 'gpu_resources'],
  defaultNetwork: 'dcos',
  bridgeName: 'mesos-bridge',
  servicePorts: [10_000, 20_000],
  newGroupsEnforceRole: true,
  enforceRole: new Map(),
}

export const hasRoles = ({ minor }: MarathonSettings): boolean => minor >= 9

/** What a group has of its own. What a file leaves out is undefined: Marathon keeps it. */
export interface GroupSettings {
  readonly id: string
  readonly enforceRole?: boolean | undefined
  readonly dependencies?: readonly string[] | undefined
}

export function withGroups(settings: MarathonSettings, groups: readonly GroupSettings[]): MarathonSettings {
  const stated = groups.flatMap(({ id, enforceRole }) =>
    enforceRole === undefined ? [] : [[id, enforceRole] as const],
  )
  return stated.length === 0 ? settings : { ...settings, enforceRole: new Map([...settings.enforceRole, ...stated]) }
}
