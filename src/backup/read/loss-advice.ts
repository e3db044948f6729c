// Says what to do about a loss.
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { suggestInStore } from '../../cluster/context/stores.ts'
import { lossRiskName, type SharpLoss } from '../../store/loss.ts'

const restoredAs = { znodes: 'zookeeper', apps: 'marathon', jobs: 'metronome' } as const

/**
 * Suggests a restore of all of ZooKeeper only if its tree is empty or has started again. For less, `backup diff` names
 * the paths to restore.
 * @param store the store in which the loss was found
 */
export function suggestAboutLosses(
  losses: readonly SharpLoss[],
  { store, hasStartedAgain }: { readonly store?: string; readonly hasStartedAgain?: boolean } = {},
): readonly Suggestion[] {
  const [first] = losses
  if (!first) return []
  const { backup, store: otherStore } = first.normal
  const isWhole = first.part !== 'znodes' || first.has === 0 || hasStartedAgain
  const inspections = [
    suggest`see what is missing:  dcosctl backup diff ${backup}`,
    ...(isWhole
      ? [suggest`see what a restore would do:  dcosctl restore ${backup} --only ${restoredAs[first.part]} --plan`]
      : []),
  ]
  return [
    ...inspections.map(suggestion => suggestInStore(otherStore ?? store, suggestion)),
    suggest`or, if it is meant:  dcosctl backup --accept ${lossRiskName} --reason '…'`,
  ]
}
