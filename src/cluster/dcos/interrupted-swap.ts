// What to do about a node whose package installation was interrupted. scripts/interrupted-swap.sh repairs it.

import { readScript } from '../../base/shell/script.ts'
import { suggest } from '../../base/text/suggestion.ts'

export const startDcosServicesCommand = readScript(import.meta, 'scripts/start-services.sh')

/**
 * The hint for a node that no run is repairing. A reboot does not help: at best it finishes the installation, and
 * starts nothing.
 */
export const interruptedInstallSuggestion = suggest`see "An installation was interrupted" in runbooks/manual/reference/by-hand.md; if the upgrade that did it is only paused, continue it:  dcosctl run resume`
