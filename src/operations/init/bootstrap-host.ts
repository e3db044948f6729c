// Finds the host that DC/OS was installed from, and offers it for the cluster file.
// No node knows where `genconf` is on that host, and a wrong folder would fail every backup. So the line is a comment.

import { readScript } from '../../base/shell/script.ts'
import type { RunAs, ScriptHost } from '../../clients/ssh/host.ts'

const bootstrapUrlScript = readScript(import.meta, 'bootstrap-url.sh')

/** Returns undefined if the master names no host, as after an installation from `file://`. */
export async function findBootstrapHost(master: ScriptHost, runAs: RunAs): Promise<string | undefined> {
  const { stdout } = await master.run(bootstrapUrlScript, {
    purpose: 'reading where it was installed from',
    runAs,
    timeoutMs: 30_000,
  })

  const hostName = URL.parse(stdout.trim())?.hostname.replace(/^\[(.*)\]$/, '$1') ?? ''
  return /^\w[\w.:-]{0,252}$/.test(hostName) ? hostName : undefined
}

export const formatBootstrapComment = (host = 'bootstrap.example'): string =>
  `# The host that DC/OS was installed from, and its folder with config.yaml, so that backups include that:
# bootstrap: { host: ${host}, genconf: /path/to/genconf }
`

export function describeUnsavedGenconf(host: string | undefined): string {
  const hostText = host === undefined ? 'the bootstrap host' : `the bootstrap host, ${host}`
  return `Backups don't save the folder genconf of ${hostText}. To include it, complete the line "bootstrap" in the cluster file.`
}
