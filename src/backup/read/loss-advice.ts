// Says what to do about a loss.

import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { suggestInStore } from '../../cluster/context/stores.ts'
import type { HasClusterKind } from '../../plan/facts/cluster-kind.ts'
import { suggestUndelete } from '../../plan/facts/undelete.ts'
import { describeDoubts, type SizeDoubt } from '../../store/doubts.ts'
import { lossRiskName, type SharpLoss } from '../../store/loss.ts'

const restoredAs = { znodes: 'zookeeper', apps: 'marathon', jobs: 'metronome' } as const

const acceptance = suggest`or, if it is meant:  dcosctl backup --accept ${lossRiskName} --reason '…'`

const maxUndeletes = 3

const suggestUndeletes = (
  cluster: HasClusterKind,
  places: readonly { readonly at?: string }[],
): readonly Suggestion[] =>
  [...new Set(places.flatMap(({ at }) => at ?? []))]
    .slice(0, maxUndeletes)
    .flatMap(path => suggestUndelete(cluster, path) ?? [])

/**
 * Suggests a restore of all of ZooKeeper only if its tree is empty or has started again. For less, `backup diff` names
 * the paths to restore.
 * @param store the store in which the loss was found
 */
export function suggestAboutLosses(
  cluster: HasClusterKind,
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
    ...suggestUndeletes(
      cluster,
      losses.flatMap(({ units = [] }) => units),
    ),
    ...inspections.map(suggestion => suggestInStore(otherStore ?? store, suggestion)),
    acceptance,
  ]
}

export const formatDoubtful = (backup: string, doubts: readonly SizeDoubt[]): string =>
  `Backup ${backup} is doubtful: it ${describeDoubts(doubts)}`

export const suggestAboutDoubts = (
  cluster: HasClusterKind,
  doubts: readonly SizeDoubt[],
  store?: string,
): readonly Suggestion[] => [
  ...suggestUndeletes(cluster, doubts),
  ...doubts
    .slice(0, 1)
    .map(({ backup }) => suggestInStore(store, suggest`see what is missing:  dcosctl backup diff ${backup}`)),
  acceptance,
]
