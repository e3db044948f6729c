// What an operator writes into genconf, and how the installer turns that into a package.
import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { stringify } from 'yaml'
import { type Package, packagesOf } from './packages.ts'

export type Settings = Readonly<Record<string, unknown>>

interface Genconf {
  readonly settings: Settings
  readonly ipDetect: string
}

export interface ClusterSpec {
  readonly version: string
  readonly masters: readonly { readonly address: string }[]
  readonly bootstrapUrl: string
  readonly loadBalancer?: boolean
}

/** Returns what the lab was installed from. */
export const readLabGenconf = async ({ masters, bootstrapUrl, loadBalancer }: ClusterSpec): Promise<Genconf> => ({
  settings: {
    bootstrap_url: bootstrapUrl,
    cluster_name: 'lab',
    ...(loadBalancer
      ? {
          exhibitor_storage_backend: 'shared_filesystem',
          master_discovery: 'master_http_loadbalancer',
          exhibitor_address: 'masters.lab',
          num_masters: String(masters.length),
        }
      : {
          exhibitor_storage_backend: 'static',
          master_discovery: 'static',
          master_list: masters.map(({ address }) => address),
        }),
  },
  ipDetect: await readFile(new URL('node-files/detect_ip.sh', import.meta.url), 'utf8'),
})

/** Returns the packages that the installer generates from the lab's genconf, with `changes` to config.yaml. */
export async function buildLabPackages(spec: ClusterSpec, changes: Settings = {}): Promise<readonly Package[]> {
  const { settings, ipDetect } = await readLabGenconf(spec)
  const packages = await packagesOf(spec.version, spec.masters.length)
  return configurePackages(packages, { settings: { ...settings, ...changes }, ipDetect })
}

export const sha1 = (text: string): string => createHash('sha1').update(text).digest('hex')

/** Another genconf gives dcos-config another id (dcos/dcos gen/__init__.py, gen/dcos-config.yaml). */
export function configurePackages(packages: readonly Package[], { settings, ipDetect }: Genconf): readonly Package[] {
  const config = userConfig(settings)
  const configured = packages.map(each =>
    each.name === 'dcos-config' ? { ...each, id: `${each.name}--setup_${sha1(each.id + config + ipDetect)}` } : each,
  )
  const own = [
    { path: 'bin/detect_ip', content: ipDetect, mode: 0o755 },
    { path: 'bin/detect_ip_public', content: ipDetect, mode: 0o755 },
    { path: 'etc/user.config.yaml', content: config, mode: 0o644 },
    { path: 'etc/user.config.full.yaml', content: config, mode: 0o600 },
    {
      path: 'etc/expanded.config.json',
      content: expandedConfig({ ...settings, ip_detect_contents: ipDetect }, configured),
      mode: 0o644,
    },
    ...(settings.master_discovery === 'static'
      ? [{ path: 'etc/master_list', content: `${JSON.stringify(settings.master_list)}\n`, mode: 0o644 }]
      : []),
  ]
  return configured.map(each => (each.name === 'dcos-config' ? { ...each, files: [...each.files, ...own] } : each))
}

/** Every value is a string: the list of packages is JSON in one, as Python writes it. Only a few of the calculated keys. */
function expandedConfig(settings: Settings, packages: readonly Package[]): string {
  const list = buildPackageList(packages)
  const calculated = { cluster_package_list_id: list.id, cluster_packages: list.content }
  const entries = [...asStrings({ ...settings, ...calculated })].toSorted(([a], [b]) => (a < b ? -1 : 1))
  return `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`
}

const asStrings = (settings: Settings): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(settings).map(([key, value]) => [key, typeof value === 'string' ? value : JSON.stringify(value)]),
  )

/** config.yaml as nodes have it: every value is a string (dcos/dcos gen/__init__.py, user_arguments_to_yaml). */
export const userConfig = (settings: Settings): string =>
  stringify(asStrings(settings), {
    defaultKeyType: 'QUOTE_DOUBLE',
    defaultStringType: 'BLOCK_LITERAL',
    sortMapEntries: true,
  })

/** A new node knows only the id of this list, and fetches it from `path` (dcos/dcos pkgpanda/actions.py). */
export function buildPackageList(packages: readonly Package[]): { id: string; path: string; content: string } {
  const content = JSON.stringify(packages.map(({ id }) => id).toSorted()).replaceAll(',', ', ')
  const id = sha1(content)
  return { id, path: `/package_lists/${id}.package_list.json`, content }
}
