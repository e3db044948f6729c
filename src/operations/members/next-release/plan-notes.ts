// What a plan says and risks if members would start with another release than they run. Changes nothing.

import { type MemberRolloutOptions, otherReleaseRisk } from '../../../../runbooks/member-by-member.ts'
import { errorMessage } from '../../../base/errors.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { addNotes, alsoInReport, changeNote, type Note, warningNote } from '../../../plan/notes.ts'
import { type Risk, riskNote } from '../../../plan/risks.ts'
import { listChecks, type NodeName } from '../../../plan/types.ts'
import {
  describeUnknownRelease,
  findReleaseChange,
  formatReleaseChange,
  needsAcceptance,
  putReleaseBackAdvice,
  type ReleaseChange,
} from './release-change.ts'

/** A host that can't be asked is left to the plan's gates. */
async function listReleaseChanges(ctx: ClusterContext, nodes: readonly NodeName[]): Promise<readonly ReleaseChange[]> {
  const changes = await Promise.all(
    nodes.map(node =>
      findReleaseChange(ctx, node).catch((error: unknown): ReleaseChange => {
        const text = describeUnknownRelease(errorMessage(error).replace(/\.$/, ''))
        return { node, kind: 'unknown', isDown: false, text }
      }),
    ),
  )
  return changes.filter(change => change !== undefined)
}

function toNote(change: ReleaseChange): Note {
  const sentence = `${formatReleaseChange(change)}.`
  if (change.kind === 'patch') return changeNote(sentence)
  if (change.kind === 'unknown') return changeNote(`Warning: ${sentence}`)
  return warningNote(`Warning: ${sentence}`, 'another release', [`${change.node} ${change.nextRelease}`])
}

const toRisk = (changes: readonly ReleaseChange[], model: NodeName | undefined): Risk => ({
  name: otherReleaseRisk,
  topic: 'change',
  description: changes.some(({ node }) => node === model)
    ? `A restart, or a copy of the installation of ${model}, brings another release of ZooKeeper, without the checks of an upgrade`
    : 'A restart brings another release of ZooKeeper, without the checks of an upgrade',
  items: changes.map(formatReleaseChange),
  extent: changes.map(({ node, nextRelease }) => `${node} ${nextRelease}`),
  ways: [putReleaseBackAdvice],
})

/**
 * Returns the options of a rollout that restarts these members, and does not mean to change their release.
 * New machines get a copy of the installation of `model`, and so the release of its next start.
 */
export async function assessNextReleases(
  ctx: ClusterContext,
  nodes: readonly NodeName[],
  model?: NodeName,
): Promise<Pick<MemberRolloutOptions, 'nextReleases'>> {
  const changes = await listReleaseChanges(ctx, [...new Set(model === undefined ? nodes : [...nodes, model])])
  const risky = changes.filter(needsAcceptance)
  const harmless = changes.filter(change => !needsAcceptance(change))
  return {
    nextReleases: {
      notes: [...(risky.length > 0 ? [riskNote(toRisk(risky, model))] : []), ...harmless.map(toNote)],
      acceptedByNode: new Map(risky.map(({ node, nextRelease }) => [node, nextRelease])),
    },
  }
}

/**
 * For the plan of a restore, or of its undoing. That is the way out of an emergency, so it asks for no acceptance.
 * It has asked `members-ready` of each member that it stops.
 */
export async function addNextReleaseWarnings(ctx: ClusterContext, plan: DcosPlan): Promise<DcosPlan> {
  const stoppedNodes = listChecks(plan).flatMap(check => (check.type === 'members-ready' ? check.members : []))
  const changes = await listReleaseChanges(ctx, [...new Set(stoppedNodes)])
  return addNotes(plan, changes.map(toNote).map(alsoInReport))
}
