// Fetches the Marathon settings that affect how it interprets a definition.
import { z } from 'zod'
import { fetchServiceJson, type HttpService } from '../http/service.ts'
import { type AppsAndGroups, flattenGroupTree } from './apps-in-groups.ts'
import { fetchGroup, fetchRootGroup } from './groups.ts'
import { getAncestorGroupIds } from './ids.ts'
import { defaultMarathonSettings, type MarathonSettings, withEnforceRoleOfGroups } from './rules/settings.ts'

const infoSchema = z.object({
  version: z.string(),
  marathon_config: z
    .object({
      mesos_role: z.string().nullish(),
      features: z.array(z.string()).readonly().default(defaultMarathonSettings.features),
      default_network_name: z.string().nullish(),
      mesos_bridge_name: z.string().default(defaultMarathonSettings.bridgeName),
      local_port_min: z.number().default(defaultMarathonSettings.servicePortRange[0]),
      local_port_max: z.number().default(defaultMarathonSettings.servicePortRange[1]),
      new_group_enforce_role: z.string().default('off'),
    })
    .prefault({}),
})

async function flagsOf(marathon: HttpService): Promise<MarathonSettings> {
  const { version, marathon_config: marathonConfig } = await fetchServiceJson(marathon, '/v2/info', infoSchema)
  return {
    minor: Number(/^v?1\.(\d+)/.exec(version)?.[1] ?? defaultMarathonSettings.minor),
    role: marathonConfig.mesos_role ?? '*',
    features: marathonConfig.features,
    // Marathon returns null if there is no default network. Old versions omit the field.
    defaultNetwork:
      marathonConfig.default_network_name === null
        ? undefined
        : (marathonConfig.default_network_name ?? defaultMarathonSettings.defaultNetwork),
    bridgeName: marathonConfig.mesos_bridge_name,
    servicePortRange: [marathonConfig.local_port_min, marathonConfig.local_port_max],
    newGroupsEnforceRole: marathonConfig.new_group_enforce_role.toLowerCase() === 'top',
    enforceRole: new Map(),
  }
}

export interface MarathonAppsGroupsAndSettings extends AppsAndGroups {
  readonly settings: MarathonSettings
}

/**
 * Fetches Marathon's current apps, pods, groups and settings.
 * @throws UnexpectedResponseError
 */
export async function fetchAppsGroupsAndSettings(marathon: HttpService): Promise<MarathonAppsGroupsAndSettings> {
  const [rootGroup, flagSettings] = await Promise.all([fetchRootGroup(marathon), flagsOf(marathon)])
  const appsAndGroups = flattenGroupTree(rootGroup)
  return { ...appsAndGroups, settings: withEnforceRoleOfGroups(flagSettings, appsAndGroups.groups) }
}

/** Fetches only the settings needed to interpret one app or pod. @throws UnexpectedResponseError */
export async function fetchMarathonSettingsForApp(marathon: HttpService, appId: string): Promise<MarathonSettings> {
  const [top] = getAncestorGroupIds(appId)
  const [flagSettings, group] = await Promise.all([flagsOf(marathon), top && fetchGroup(marathon, top, 'without apps')])
  return withEnforceRoleOfGroups(flagSettings, group ? [group] : [])
}
