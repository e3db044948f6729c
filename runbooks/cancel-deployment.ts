// Rolls back or stops a stuck Marathon deployment.

import { formatShortList } from '../src/base/text/format.ts'
import type { ActionOf } from '../src/plan/actions.ts'
import { nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { changeNote, toPlanNotes, uncomparedLossNote } from '../src/plan/notes.ts'

export function buildCancelDeploymentPlan(
  clusterNameAndId: DcosPlan['cluster'],
  action: ActionOf<'cancel-deployment'>,
): DcosPlan {
  const appIdsText = formatShortList(action.changes.map(({ id }) => id))
  const title = `${action.how === 'stop' ? 'Stop' : 'Roll back'} the deployment of ${appIdsText}`
  return {
    format: 1,
    runbook: 'cancel-deployment',
    // Take only the reading lock, which keeps out other short runs: a paused upgrade may be waiting for this deployment
    // to end.
    lock: 'reading',
    onFailure: 'end',
    cluster: clusterNameAndId,
    title,
    notes: toPlanNotes([
      action.how === 'stop'
        ? changeNote('The new definitions stay, and old and new instances keep running side by side.')
        : uncomparedLossNote(
            'Marathon returns to the definitions from before it. An app that this deployment has created is deleted, with its volumes.',
          ),
    ]),
    accepted: [],
    stages: nonEmptyStages(stage('cancel', title, [step('cancel', `End deployment ${action.deployment}`, action)])),
  }
}
