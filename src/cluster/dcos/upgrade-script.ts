// Fetches a node upgrade script and reads its versions (dcos/dcos dcos_installer/upgrade.py).
import { createHash } from 'node:crypto'
import { OperationError } from '../../base/errors.ts'
import { redactUrl } from '../../base/redact-url.ts'

export interface UpgradeScriptVersions {
  readonly from: string
  readonly to: string
}

/** Returns the versions that the script upgrades from and to, or undefined if it is not a node upgrade script. */
export function parseUpgradeScriptVersions(upgradeScriptText: string): UpgradeScriptVersions | undefined {
  const versionsMatch = /Expecting to upgrade DC\/OS from (\S+) to (\S+?)\.(?=["'\s]|$)/m.exec(upgradeScriptText)
  const [, fromVersion, toVersion] = versionsMatch ?? []
  return fromVersion && toVersion ? { from: fromVersion, to: toVersion } : undefined
}

/**
 * Returns the hash of the packages that the script activates, comparable to `NodeStatus.packages`, or
 * undefined if it names none.
 */
export function hashUpgradeScriptPackageIds(upgradeScriptText: string): string | undefined {
  const [, pkgpandaActivateArgs] = /^pkgpanda activate (.+)$/m.exec(upgradeScriptText) ?? []
  const packageIds = pkgpandaActivateArgs?.split(/\s+/).filter(word => /^[\w.+-]+--[\w.+-]+$/.test(word)) ?? []
  return packageIds.length > 0 ? hashPackageIds(packageIds) : undefined
}

/** Returns the SHA-256 of the ids, sorted and one on each line, as node-status.sh computes it from the active packages. */
export const hashPackageIds = (packageIds: readonly string[]): string =>
  createHash('sha256')
    .update(`${packageIds.toSorted().join('\n')}\n`)
    .digest('hex')

export interface ScriptRunner {
  run(
    script: string,
    options: {
      readonly purpose: string
      readonly runAs: 'login'
      readonly args: readonly string[]
      readonly timeoutMs: number
    },
  ): Promise<{ readonly exit: number; readonly stdout: string; readonly stderr: string }>
}

const fetchTimeoutMs = 60_000

/** Downloads the script on a node, since a workstation often can't reach the bootstrap server. */
export const fetchScriptViaNode = (host: ScriptRunner, scriptUrl: string): Promise<string> =>
  fetchThrough(host, 'curl -fsSL --max-time 50 "$1"', scriptUrl)

/** Returns the SHA-256 (hex) of the file that a node downloads from this URL. */
export async function fetchScriptDigest(host: ScriptRunner, scriptUrl: string): Promise<string> {
  const sha256sumOutput = await fetchThrough(
    host,
    // Limit memory to 1 GB, however much the server sends.
    'ulimit -v 1000000; script=$(curl -fsSL --max-time 50 "$1" | base64 -w0) && [ -n "$script" ] && printf %s "$script" | base64 -d | sha256sum',
    scriptUrl,
  )
  return sha256sumOutput.trim().split(/\s/)[0] ?? ''
}

async function fetchThrough(host: ScriptRunner, curlCommand: string, url: string): Promise<string> {
  const curlResult = await host.run(curlCommand, {
    purpose: 'downloading a script',
    runAs: 'login',
    args: [url],
    timeoutMs: fetchTimeoutMs,
  })
  if (curlResult.exit !== 0)
    throw new OperationError(`can't fetch ${redactUrl(url)}: ${curlResult.stderr.trim() || `exit ${curlResult.exit}`}`)
  return curlResult.stdout
}

/** The folder in which pkgpanda unpacks packages, one subfolder per id. */
export const packagesFolder = '/opt/mesosphere/packages'
