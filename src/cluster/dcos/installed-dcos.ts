// Reads from a node's files which DC/OS it runs, and where it was installed from.
import { isIPv4 } from 'node:net'
import { z } from 'zod'
import { versionSchema } from '../../plan/values.ts'
import { configYamlFile, dcosVersionFile, expandedConfigFile } from './master-files.ts'
import { type DcosSettings, parseDcosSettings } from './parse-config-yaml.ts'
import { hashPackageIds } from './upgrade-script.ts'

/** The DC/OS that a node runs. */
export interface InstalledDcos {
  readonly version: string
  readonly commit: string | undefined
  /** The SHA-256 of the package ids, which identifies the configuration. Undefined if its files don't list them. */
  readonly packages: string | undefined
  readonly bootstrapUrl: string | undefined
  readonly resolvers: readonly string[]
  /** The masters' addresses. Undefined if the agents find them through a load balancer. */
  readonly masterList?: readonly string[] | undefined
  readonly settings?: DcosSettings | undefined
}

/** The files that `parseInstalledDcos` reads. */
export const installedDcosFiles: readonly string[] = [dcosVersionFile, expandedConfigFile, configYamlFile]

const jsonText = <T>(parsedJsonSchema: z.ZodType<T>) =>
  z
    .string()
    .transform((text, zodContext) => {
      try {
        return JSON.parse(text) as unknown
      } catch {
        zodContext.addIssue('not JSON')
        return z.NEVER
      }
    })
    .pipe(parsedJsonSchema)

const versionFileSchema = jsonText(z.object({ version: versionSchema, 'dcos-image-commit': z.string().optional() }))

/** Every value of expanded.config.json is a string; lists are JSON inside it (dcos/dcos gen/__init__.py). */
const configFileSchema = jsonText(
  z.object({
    bootstrap_url: z.string().optional().catch(undefined),
    cluster_packages: jsonText(z.array(z.string()).min(1)).optional().catch(undefined),
    resolvers: jsonText(z.array(z.string())).catch([]),
    master_discovery: z.string().optional().catch(undefined),
    master_list: jsonText(z.array(z.ipv4()).min(1)).optional().catch(undefined),
  }),
)

/**
 * Returns undefined if the files don't name a version.
 * @param textByPath the texts of `installedDcosFiles`, by path
 */
export function parseInstalledDcos(textByPath: ReadonlyMap<string, string>): InstalledDcos | undefined {
  const versionFileJson = versionFileSchema.safeParse(textByPath.get(dcosVersionFile)).data
  const expandedConfig = configFileSchema.safeParse(textByPath.get(expandedConfigFile)).data
  return (
    versionFileJson && {
      version: versionFileJson.version,
      commit: versionFileJson['dcos-image-commit'],
      packages: expandedConfig?.cluster_packages && hashPackageIds(expandedConfig.cluster_packages),
      bootstrapUrl: expandedConfig?.bootstrap_url,
      // resolv.conf supports only port 53.
      resolvers: (expandedConfig?.resolvers ?? []).map(dnsResolver => dnsResolver.replace(/:53$/, '')).filter(isIPv4),
      masterList: expandedConfig?.master_discovery === 'static' ? expandedConfig.master_list : undefined,
      settings: parseInstalledSettings(textByPath),
    }
  )
}

/**
 * Returns what the operator gave the installer: config.yaml, and the files beside it, such as ip-detect. The installer
 * keeps each of those as a setting NAME_contents (dcos/dcos gen/calc.py).
 */
export function parseInstalledSettings(files: ReadonlyMap<string, string>): DcosSettings | undefined {
  const expandedConfig = jsonText(z.record(z.string(), z.unknown())).safeParse(files.get(expandedConfigFile)).data ?? {}
  const fileContentsSettings = Object.entries(expandedConfig).filter(([key]) => key.endsWith('_contents'))
  try {
    return new Map([...fileContentsSettings, ...parseDcosSettings(Buffer.from(files.get(configYamlFile) ?? ''))])
  } catch {
    return undefined
  }
}
