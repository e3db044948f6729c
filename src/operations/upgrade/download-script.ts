// Downloads the node upgrade script on a node, and compares it with the plan.
import { withoutCredentials } from '../../base/without-credentials.ts'
import { quote } from '../../clients/ssh/quote.ts'
import type { UpgradeScript } from '../../plan/actions.ts'

export const downloadedScript = '"$folder/dcos_node_upgrade.sh"'

/**
 * Returns shell lines that download and verify the script, and exit on failure. They need `$folder`. `ulimit` (in
 * 512-byte blocks) keeps an unverified download from filling the disk.
 */
export const downloadScript = ({ url, sha256 }: UpgradeScript): string => `
(ulimit -f 32768 && exec curl -fsSL --retry 5 --retry-delay 2 --max-time 300 -o ${downloadedScript} ${quote(url)}) || {
  code=$?
  echo ${quote(`can't download ${withoutCredentials(url)}`)}
  exit $code
}
printf '%s  %s\\n' ${quote(sha256)} ${downloadedScript} | sha256sum -c --status - || {
  echo 'the script is not the one that the plan pinned'
  exit 1
}`
