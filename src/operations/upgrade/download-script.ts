// Tells a node which upgrade script to download.
import { redactUrl } from '../../base/redact-url.ts'
import type { ScriptVariables } from '../../base/shell/script.ts'
import type { PinnedUpgradeScript } from '../../plan/actions.ts'

/** Returns the variables of cluster/dcos/scripts/node-upgrade-script.sh. */
export const getDownloadVariables = ({ url, sha256 }: PinnedUpgradeScript): ScriptVariables => ({
  scriptUrl: url,
  shownScriptUrl: redactUrl(url),
  sha256,
})
