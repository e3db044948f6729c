// Reads from a node's files which DC/OS it runs, and where it was installed from.
import { isIPv4 } from 'node:net'
import { z } from 'zod'
import { versionSchema } from '../../plan/values.ts'
import { dcosVersionFile, expandedConfigFile } from './master-files.ts'
import { hashPackageIds } from './upgrade-script.ts'

/** The DC/OS that a node runs. */
export interface InstalledDcos {
  readonly version: string
  readonly commit: string | undefined
  /** The SHA-256 of the package ids, which identifies the configuration. Undefined if its files don't list them. */
  readonly packages: string | undefined
  readonly bootstrapUrl: string | undefined
  readonly resolvers: readonly string[]
}

const jsonText = <T>(schema: z.ZodType<T>) =>
  z
    .string()
    .transform((text, context) => {
      try {
        return JSON.parse(text) as unknown
      } catch {
        context.addIssue('not JSON')
        return z.NEVER
      }
    })
    .pipe(schema)

const versionFileSchema = jsonText(z.object({ version: versionSchema, 'dcos-image-commit': z.string().optional() }))

/** Every value of expanded.config.json is a string; lists are JSON inside it (dcos/dcos gen/__init__.py). */
const configFileSchema = jsonText(
  z.object({
    bootstrap_url: z.string().optional().catch(undefined),
    cluster_packages: jsonText(z.array(z.string()).min(1)).optional().catch(undefined),
    resolvers: jsonText(z.array(z.string())).catch([]),
  }),
)

/**
 * Returns undefined if the files don't name a version.
 * @param facts the texts of `dcosVersionFile` and `expandedConfigFile`, by path
 */
export function parseInstalledDcos(facts: ReadonlyMap<string, string>): InstalledDcos | undefined {
  const file = versionFileSchema.safeParse(facts.get(dcosVersionFile)).data
  const config = configFileSchema.safeParse(facts.get(expandedConfigFile)).data
  return (
    file && {
      version: file.version,
      commit: file['dcos-image-commit'],
      packages: config?.cluster_packages && hashPackageIds(config.cluster_packages),
      bootstrapUrl: config?.bootstrap_url,
      // resolv.conf supports only port 53.
      resolvers: (config?.resolvers ?? []).map(each => each.replace(/:53$/, '')).filter(isIPv4),
    }
  )
}
