// Makes the lab's first master a bootstrap host: the bundle that is installed, and a newer installer.
import type { Lab } from '../../lab/lab.ts'
import { installerOf } from '../../lab/services/installer.ts'
import { packagesOf } from '../../lab/services/packages.ts'
import { newestVersion } from '../../lab/services/upgrade-script-path.ts'
import { mastersOf, onNode } from './lab-cluster.ts'

export const genconf = '/srv/bootstrap/genconf'
export const installerPath = (version: string): string => `/srv/bootstrap/${version}.sh`

/** Returns `bootstrap` of the cluster file. */
export async function setUpBootstrapHost(lab: Lab): Promise<{ host: string; genconf: string }> {
  const put = (node: string, path: string, input: string) => lab.node(node).exec(`cat >${path}`, { input })
  const masters = mastersOf(lab)
  const installed = lab.description.version
  const places = { node: '/opt/lab/bin/node', repository: '/opt/lab/repo' }
  for (const version of [installed, newestVersion])
    await put(
      'm1',
      installerPath(version),
      await installerOf(version, await packagesOf(version, masters.length), places),
    )
  await put('m1', '/usr/bin/docker', '#!/bin/sh\necho "Docker version 19.03.5, build simulated"\n')
  await onNode(
    lab,
    'm1',
    `chmod +x /usr/bin/docker && cd ${genconf}/.. && bash ${installerPath(installed)} && rm *.tar`,
    120,
  )
  // These two were there before; the installer would have made them like its other folders.
  await onNode(lab, 'm1', `chmod 777 ${genconf}/serve ${genconf}/serve/bootstrap`)
  return { host: lab.node('m1').address, genconf }
}
