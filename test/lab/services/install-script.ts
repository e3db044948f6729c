// The simulated dcos_install.sh of one version, as a bootstrap host serves it.
import { readFile } from 'node:fs/promises'
import { buildPackageList } from './genconf.ts'
import { imageCommit, type Package } from './packages.ts'
import { dcosDownload, dcosSetup, dcosTarget } from './units.ts'

interface Bundle {
  readonly version: string
  /** Has to serve the packages. */
  readonly bootstrapUrl: string
  readonly packages: readonly Package[]
}

export async function installScript({ version, bootstrapUrl, packages }: Bundle): Promise<string> {
  const template = await readFile(new URL('node-files/dcos_install.sh', import.meta.url), 'utf8')
  const values: Readonly<Record<string, string | undefined>> = {
    commit: imageCommit(version),
    time: new Date().toISOString(),
    url: bootstrapUrl,
    package_list: buildPackageList(packages).id,
    pkgpanda: packages.find(({ name }) => name === 'pkgpanda')?.id,
    target_unit: dcosTarget,
    download_unit: dcosDownload(bootstrapUrl),
    setup_unit: dcosSetup,
  }
  return template.replaceAll(/\{\{ (\w+) \}\}/g, (_, name: string) => values[name] ?? '')
}
