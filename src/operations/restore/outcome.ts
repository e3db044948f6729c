// Explains after a restore where the old data is, and what the run has not restored. Pure.

import { restoreTargetLabels } from '../../backup/read/restorable-text.ts'
import { DcosctlError } from '../../base/errors.ts'
import { formatFullList, formatShortList } from '../../base/text/format.ts'
import { type Suggestion, suggest, toFlags } from '../../base/text/suggestion.ts'
import { visitPlan } from '../../engine/plan-parts.ts'
import type { RunState } from '../../engine/state.ts'
import { actionSchema } from '../../plan/actions.ts'
import { listTopLevelSteps, type PlanCommandLineOptions } from '../../plan/types.ts'
import type { VolumeGuard } from '../../plan/volumes.ts'
import type { Manifest } from '../../store/manifest.ts'
import { getObjectsForRestore, type RestoreKind } from '../../store/restorable.ts'
import { getSavedIamDumpPath } from './iam/scripts.ts'

/** The kinds that together hold all state of the masters. Apps, jobs and paths are parts of ZooKeeper. */
const wholeKinds: readonly RestoreKind[] = ['zookeeper', 'replicated-log', 'etcd', 'iam']

/** Returns the line that names what else the backup holds, if it holds more. */
export function describeWhatIsNotRestored(
  backup: Manifest,
  restoredKind: RestoreKind,
  { store }: Pick<Extract<PlanCommandLineOptions, { command: 'restore' }>, 'store'>,
): readonly Suggestion[] {
  const kindsInBackup = wholeKinds.filter(kind => getObjectsForRestore(backup, kind).length > 0)
  const unrestoredKinds = kindsInBackup.filter(kind => kind !== restoredKind)
  if (unrestoredKinds.length === 0 || kindsInBackup.every(dataKind => dataKind === 'zookeeper')) return []
  const text = wholeKinds.includes(restoredKind)
    ? `Not restored: ${formatFullList(unrestoredKinds.map(kind => restoreTargetLabels[kind]))}`
    : 'Nothing else was restored'
  return [suggest`${text}. See what else the backup holds:  dcosctl backup show ${backup.backup} ${toFlags({ store })}`]
}

/** Returns where the run has saved the IAM database, if it has. */
export function describeSavedIamDatabase({ plan, steps: stepStates, run: runName }: RunState): readonly string[] {
  const savedDumpNotes: string[] = []
  visitPlan(plan, {
    step({ id, action }) {
      if (action.type !== 'save-iam' || !('node' in action) || stepStates.get(id)?.is !== 'finished') return
      savedDumpNotes.push(
        `The previous IAM database is in ${getSavedIamDumpPath(runName)} on ${action.node}. It holds password hashes and the key that signs login tokens, so delete it when you are done.`,
      )
    },
  })
  return savedDumpNotes
}

/** Returns the error for a restore that has finished without the services that served before it. */
export function servicesDownError({ run, gates }: RunState): DcosctlError | undefined {
  const down = [...gates.values()].flatMap(({ verdict }) => verdict?.down ?? [])
  if (down.length === 0) return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: `Run ${run} has finished, but these services are not back: ${formatShortList(down, ', ', 50)}.`,
    state: 'The restored data is in use, and the lock is released.',
    next: [suggest`see why:  dcosctl status`],
  })
}

/** Returns the agents that a restore or a recovery may have deactivated. */
export const listDeactivatedForVolumes = ({ plan, steps }: RunState): VolumeGuard['deactivate'] =>
  listTopLevelSteps(plan).flatMap(({ id, action }) => {
    const parsed = 'keepsVolumes' in action && steps.get(id)?.is !== 'not-started' && actionSchema.parse(action)
    return parsed && parsed.type === 'deactivate-agent' ? { node: parsed.node, id: parsed.id } : []
  })
