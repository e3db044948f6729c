// Finds out which packages a dcos_install.sh installs. They contain the cluster's configuration.
import { z } from 'zod'
import { OperationError } from '../../base/errors.ts'
import { webUrlSchema } from '../../plan/values.ts'
import { hashPackageIds } from './upgrade-script.ts'

/**
 * Returns the value that dcos_install.sh writes to a file in setup-flags. The script writes each with a here-document
 * (dcos/dcos gen/build_deploy/bash.py, gen/cloud-config.yaml).
 */
function readSetupFlag(script: string, name: string): string | undefined {
  const lines = script.split('\n')
  const at = lines.findIndex(line => line.startsWith('cat <<') && line.endsWith(`/etc/mesosphere/setup-flags/${name}"`))
  return at < 0 ? undefined : lines[at + 1]?.trim()
}

/**
 * Returns the SHA-256 of the ids of the packages that the script installs, comparable to `NodeStatus.packages`. `url`
 * is the script's URL.
 * @throws OperationError if the script names no list or the list can't be read; also any error from `download`
 */
export async function hashInstallerPackageIds(
  script: string,
  url: string,
  download: (url: string) => Promise<string>,
): Promise<string> {
  // Up to 1.10.4, the list itself is in the script.
  const inline = readSetupFlag(script, 'cluster-packages.json')
  if (inline !== undefined) return hashList(inline, `the list in ${url}`)
  const id = readSetupFlag(script, 'cluster-package-list')
  if (!id || !/^\w{1,128}$/.test(id)) throw new OperationError(`${url} names no package list`)
  // Use the repository that the node will use (pkgpanda/actions.py), unless it is a file: URL, which only the node can
  // read.
  const repository = webUrlSchema.safeParse(readSetupFlag(script, 'repository-url')).data ?? url.replace(/\/[^/]*$/, '')
  const listUrl = `${repository}/package_lists/${id}.package_list.json`
  return hashList(await download(listUrl), listUrl)
}

const packageIdsSchema = z.array(z.string().regex(/^\S+--\S+$/)).min(1)

function hashList(text: string, name: string): string {
  try {
    return hashPackageIds(packageIdsSchema.parse(JSON.parse(text)))
  } catch {
    throw new OperationError(`${name} is not a list of packages`)
  }
}
