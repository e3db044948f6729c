// Fetches the Marathon settings that affect how it interprets a definition.
import { z } from 'zod'
import { askJson, type Service } from '../http/service.ts'
import { type AppsAndGroups, contentsOf } from './apps-in-groups.ts'
import { currentGroup, rootGroup } from './groups.ts'
import { groupsAround } from './ids.ts'
import { dcosSettings, type MarathonSettings, withGroups } from './rules/settings.ts'

const info = z.object({
  version: z.string(),
  marathon_config: z
    .object({
      mesos_role: z.string().nullish(),
      features: z.array(z.string()).readonly().default(dcosSettings.features),
      default_network_name: z.string().nullish(),
      mesos_bridge_name: z.string().default(dcosSettings.bridgeName),
      local_port_min: z.number().default(dcosSettings.servicePorts[0]),
      local_port_max: z.number().default(dcosSettings.servicePorts[1]),
      new_group_enforce_role: z.string().default('off'),
    })
    .prefault({}),
})

async function flagsOf(marathon: Service): Promise<MarathonSettings> {
  const { version, marathon_config: config } = await askJson(marathon, '/v2/info', info)
  return {
    minor: Number(/^v?1\.(\d+)/.exec(version)?.[1] ?? dcosSettings.minor),
    role: config.mesos_role ?? '*',
    features: config.features,
    // Marathon returns null if there is no default network. Old versions omit the field.
    defaultNetwork:
      config.default_network_name === null ? undefined : (config.default_network_name ?? dcosSettings.defaultNetwork),
    bridgeName: config.mesos_bridge_name,
    servicePorts: [config.local_port_min, config.local_port_max],
    newGroupsEnforceRole: config.new_group_enforce_role.toLowerCase() === 'top',
    enforceRole: new Map(),
  }
}

export interface LiveMarathon extends AppsAndGroups {
  readonly settings: MarathonSettings
}

/** @throws UnexpectedAnswer */
export async function readLiveMarathon(marathon: Service): Promise<LiveMarathon> {
  const [root, flags] = await Promise.all([rootGroup(marathon), flagsOf(marathon)])
  const contents = contentsOf(root)
  return { ...contents, settings: withGroups(flags, contents.groups) }
}

/** Fetches only the settings needed to interpret one app or pod. @throws UnexpectedAnswer */
export async function settingsForApp(marathon: Service, id: string): Promise<MarathonSettings> {
  const [top] = groupsAround(id)
  const [flags, group] = await Promise.all([flagsOf(marathon), top && currentGroup(marathon, top, 'without apps')])
  return withGroups(flags, group ? [group] : [])
}
