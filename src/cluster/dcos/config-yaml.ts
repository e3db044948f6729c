// Compares a config.yaml of DC/OS with the one that a cluster was installed from.
import { isDeepStrictEqual } from 'node:util'
import type { DcosSettings } from './parse-config-yaml.ts'

/** The cluster's config.yaml on a node, with the secrets hidden (dcos/dcos gen/dcos-config.yaml). */
export const installedConfigYamlPath = '/opt/mesosphere/etc/user.config.yaml'
export const readInstalledConfigYamlScript = `cat /opt/mesosphere/etc/user.config.full.yaml 2>/dev/null || cat ${installedConfigYamlPath}`

/**
 * The defaults of settings that must not change (gen/calc.py), so that spelling out a default is not seen as a change.
 */
const defaults: DcosSettings = new Map<string, unknown>([
  ['mesos_master_work_dir', '/var/lib/dcos/mesos/master'],
  ['mesos_agent_work_dir', '/var/lib/mesos/slave'],
  ['dcos_overlay_enable', true],
])

function getComparableSetting(settings: DcosSettings, settingName: string): unknown {
  const valueOrDefault = settings.get(settingName) ?? defaults.get(settingName)
  // The order is irrelevant: the installer sorts the masters before it numbers the ZooKeeper servers.
  return settingName === 'master_list' && Array.isArray(valueOrDefault) ? new Set(valueOrDefault) : valueOrDefault
}

/** The names of the settings that were added, removed or changed. */
export const listChangedSettings = (oldSettings: DcosSettings, newSettings: DcosSettings): readonly string[] =>
  [...new Set([...oldSettings.keys(), ...newSettings.keys()])]
    .filter(
      key =>
        oldSettings.get(key) !== '**HIDDEN**' &&
        !isDeepStrictEqual(getComparableSetting(oldSettings, key), getComparableSetting(newSettings, key)),
    )
    .toSorted()

const unsafeChanges: readonly (readonly [keys: RegExp, why: string])[] = [
  [/^(master_discovery|master_list|num_masters)$/, 'old and new masters would disagree about the quorum'],
  [
    /^(exhibitor_(storage_backend|zk_hosts|zk_path|fs_config_dir|azure_account_name|azure_prefix)|s3_bucket|s3_prefix)$/,
    'upgraded masters would form a ZooKeeper ensemble of their own',
  ],
  [/^mesos_(master|agent)_work_dir$/, 'Mesos would start without its data'],
  [/^dcos_overlay_(enable|network)$/, 'the overlay log and running tasks keep the old networks'],
]

/** Returns why this setting must not change on a running cluster, or undefined if we know no reason. */
export const explainUnsafeSettingChange = (settingName: string): string | undefined =>
  unsafeChanges.find(([keyPattern]) => keyPattern.test(settingName))?.[1]
